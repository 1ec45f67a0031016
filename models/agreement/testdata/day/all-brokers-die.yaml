scenario: all-brokers-die
description: All brokers of a small cluster die at once, its controllers among them, and come back.
duration: 60 s
drain: 60 s
warmup: 5 s
seed: 114
cluster: {brokers: 3, controllers: 0, racks: 3, hardware: container}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, instances: 2, rate: 100/s, record_size: 1 KiB, client: franz-go, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 3, processing: {time: 7 ms}, client: java, protocol: cooperative}]
faults: [{at: 15 s, kind: broker_crash, target: each, duration: 15 s}]
