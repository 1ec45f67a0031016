scenario: two-brokers-die
description: Two brokers of 24 die three seconds apart; some partitions lose two copies.
duration: 60 s
drain: 60 s
warmup: 5 s
seed: 108
cluster: {brokers: 24, racks: 3, hardware: container}
topics: [{name: t, partitions: 72, replication_factor: 3, config: {min.insync.replicas: 1}}]
producers: [{name: p, topic: t, instances: 2, rate: 180/s, record_size: 4 KiB, client: franz-go, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 16 ms}, client: franz-go, protocol: cooperative}]
faults:
  - {at: 15 s, kind: broker_crash, target: broker 1, duration: 30 s}
  - {at: 18 s, kind: broker_crash, target: broker 2, duration: 30 s}
