scenario: broken
duration: 1 min
cluster:
  kafka: 2.8
  brokers: [{rack: a}, {rack: b, hardware: i3en.2xlrage}, {hardwear: container}]
  racks: 5
  hardware: {profile: containr, cores: 0, dsik_write: 400 MB/s}
  features: {eligible_leader_replicas: yes, tiered_storage: true}
  config: {num.replica.fetcher: 2, min.insync.replicas: two, log.cleaner.threads: 2, acks: all}
topics:
  - {name: events, partitions: 1, replication_factor: 4}
