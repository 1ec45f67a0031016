scenario: consumers-never-return
duration: 60 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [orders], members: 2, processing: 5 ms}]
faults: [{at: 15 s, kind: consumer_crash, target: members of billing}]
objectives: [max(lag.time) < 5 min]
