scenario: brokers-die-franz-go
description: All brokers of a small cluster die at once. Consumers with franz-go find nobody to send heartbeats to, give up their partitions and join again; what they had not committed is processed twice. The run ends before they have caught up.
duration: 60 s
drain: 5 s
warmup: 5 s
seed: 114
cluster: {brokers: 3, controllers: 0, racks: 3, hardware: container}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, instances: 2, rate: 100/s, record_size: 1 KiB, client: franz-go, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 3, processing: {time: 14 ms}, client: franz-go, protocol: cooperative}]
faults: [{at: 15 s, kind: broker_crash, target: each, duration: 15 s}]
