scenario: orders
duration: 90 s
runs: 6
cluster: {brokers: 3, controllers: 3, zones: [a, b, c]}
topics: [{name: orders, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 100/s, record_size: 1 KiB, config: {acks: all}}]
consumers: [{group: billing, topics: [orders], members: 3, processing: {time: 2 ms}}]
faults: [{at: 10 s, kind: zone_loss, target: zone a, duration: 1 min}]
objectives: [records.lost.acked == 0, max(produce.stall) < 40 s]
