scenario: broken
duration: 1 min
replications: 0
seed: -1
cluster: {brokers: 3.5, controllers: many}
topics:
  - {name: events, partitions: "12", replication_factor: three}
  - {name: more, partitions: 2000000, replication_factor: 33}
producers:
  - {name: app, topic: events, instances: 1e3, rate: 1/s, record_size: 1 KiB, keys: {count: 0, skew: -1}}
