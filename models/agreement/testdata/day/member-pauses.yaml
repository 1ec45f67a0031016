scenario: member-pauses
description: A member stands still for less than its session, keeps its partitions, and processes no record twice.
duration: 75 s
drain: 60 s
warmup: 5 s
seed: 107
cluster: {brokers: 9, racks: 3, hardware: container}
topics: [{name: t, partitions: 36, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 3, rate: 225/s, record_size: 1 KiB, client: java, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 12 ms}, client: java}]
faults: [{at: 15 s, kind: consumer_pause, target: member 2 of g, duration: 35 s}]
