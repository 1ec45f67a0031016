scenario: two-topics
duration: 10 s
runs: 6
cluster: {brokers: 3, controllers: 3, racks: 3, hardware: m7g.large}
topics:
  - {name: payments, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: clicks, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: checkout, topic: payments, rate: 5/s, record_size: 1 KiB, keys: {count: 100}}
  - {name: web, topic: clicks, rate: 20/s, record_size: 1 KiB, keys: {count: 100}, config: {acks: 1}}
