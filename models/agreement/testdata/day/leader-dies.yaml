scenario: leader-dies
description: A broker of nine dies for half a minute; producers wait for its leaders only.
duration: 60 s
drain: 60 s
warmup: 5 s
seed: 101
cluster: {brokers: 9, racks: 3, hardware: container}
topics: [{name: t, partitions: 36, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 3, rate: 225/s, record_size: 4 KiB, client: franz-go, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 16 ms}, client: franz-go, protocol: cooperative}]
faults: [{at: 15 s, kind: broker_crash, target: broker 4, duration: 35 s}]
