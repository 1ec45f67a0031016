scenario: broken
duration: 1 min
cluster: {brokers: 3}
clusters:
  primary: {brokers: 3}
  stand by: {brokers: 3}
topics:
  - {name: events, cluster: primery, partitions: 1, replication_factor: 1}
  - {name: more, partitions: 1, replication_factor: 1}
