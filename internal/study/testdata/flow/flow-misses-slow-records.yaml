scenario: flow-misses-slow-records
duration: 7 d
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [orders], members: 2, processing: {time: 5 ms, threads: 4}}]
faults: [{at: 15 s, kind: slow_downstream, target: members of billing, duration: 30 s, factor: 40}]
objectives: [max(lag.time) < 1 s, max(delivery.latency) < 150 ms]
