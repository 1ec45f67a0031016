scenario: fix-still-fails
duration: 70 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [orders], client: kafka-go, members: 2, processing: 5 ms}]
faults: [{at: 15 s, kind: slow_downstream, target: members of billing, duration: 30 s, factor: 40}]
objectives: [max(lag.time) < 10 s]
