scenario: member-frozen
description: A member stands still until others have its partitions, wakes, and processes once more what it had in hand.
duration: 90 s
drain: 60 s
warmup: 5 s
seed: 107
cluster: {brokers: 9, racks: 3, hardware: container}
topics: [{name: t, partitions: 36, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 3, rate: 225/s, record_size: 4 KiB, client: franz-go, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 12 ms}, client: franz-go}]
faults: [{at: 15 s, kind: consumer_pause, target: member 2 of g, duration: 60 s}]
