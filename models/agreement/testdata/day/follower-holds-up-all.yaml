scenario: follower-holds-up-all
description: With acks=all a dead broker holds up all that its followers' leaders are sent.
duration: 60 s
drain: 60 s
warmup: 5 s
seed: 102
cluster: {brokers: 12, racks: 3, hardware: container}
topics: [{name: t, partitions: 48, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, instances: 3, rate: 225/s, record_size: 4 KiB, client: java, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 16 ms}, client: java, protocol: cooperative, config: {max.poll.records: 125}}]
faults: [{at: 15 s, kind: broker_crash, target: random, duration: 35 s}]
