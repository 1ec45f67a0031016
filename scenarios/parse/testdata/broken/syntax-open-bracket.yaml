scenario: broken
duration: 1 min
cluster: {brokers: 3
topics:
  - {name: events, partitions: 1, replication_factor: 1}
