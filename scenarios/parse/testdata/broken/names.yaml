scenario: a scenario with spaces
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: "events{x=1}", partitions: 1, replication_factor: 1}
  - {name: "..", partitions: 1, replication_factor: 1}
  - {name: größe, partitions: 1, replication_factor: 1}
