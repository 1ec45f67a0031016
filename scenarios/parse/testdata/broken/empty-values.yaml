scenario:
duration: ~
cluster:
  brokers:
  config: {num.replica.fetchers: }
topics:
  -
  - {name: "", partitions: 1, replication_factor: 1}
