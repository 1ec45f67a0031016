scenario: flow-misses-restart-lag
duration: 7 d
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB, client: kafkajs}]
consumers: [{group: billing, topics: [orders], client: kafkajs, members: 2, processing: 5 ms}]
faults: [{at: 15 s, kind: rolling_restart, target: each, duration: 5 s, pause: 10 s}]
objectives: [max(lag.time) < 10 s]
