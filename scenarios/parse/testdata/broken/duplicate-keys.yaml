scenario: broken
duration: 1 min
duration: 2 min
cluster: {brokers: 3, racks: 3, brokers: 5}
topics:
  - name: events
    partitions: 1
    replication_factor: 1
    config:
      min.insync.replicas: 1
      min.insync.replicas: 2
