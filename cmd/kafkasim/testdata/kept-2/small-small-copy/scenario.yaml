scenario: small-small-copy
duration: 3 min
drain: 15 s
warmup: 1 s 500 ms
cluster: {brokers: 3, controllers: 1, hardware: container, logs: empty}
topics:
  - {name: events, partitions: 2, replication_factor: 3}
producers:
  - {name: playback, topic: events, rate: 100/s, record_size: 1 KiB, client: franz-go, config: {acks: all}}
faults:
  - {at: 3 s, kind: broker_crash, target: leader of events-0, duration: 12 s}
description: "A small copy of small. Time: duration 24 h → 180 s, warmup 1 s → 1.5 s. Cluster: in containers with empty logs and no disk limit."
