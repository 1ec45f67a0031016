scenario: only-leader-frozen
description: A topic has one partition, whose leader stands still for 15 s. Producers have no other to turn to, and lose what it acknowledges when it wakes. Mostly readers had not read the last record.
duration: 40 s
drain: 60 s
warmup: 5 s
seed: 106
cluster: {brokers: 9, racks: 3, hardware: container}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 500/s, record_size: 1 KiB, client: franz-go, config: {acks: 1, linger.ms: 0}}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 0.1 ms}, client: franz-go}]
faults: [{at: 15 s, kind: broker_pause, target: leader of t-0, duration: 15 s}]
