scenario: zero-bound-is-not-used
duration: 60 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB, source: outbox}]
faults: [{at: 15 s, kind: producer_crash, target: producer shop, duration: 10 s}]
objectives: [records.lost.client_crash == 0]
