scenario: day-small-copy
duration: 3 min
runs: 8
cluster: {brokers: [{rack: a}, {rack: b}, {rack: c}], controllers: [{rack: a}], hardware: container, logs: empty}
topics:
  - {name: events, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true, retention.ms: 21600000}}
producers:
  - {name: playback, topic: events, instances: 2, rate: {shape: steps, steps: [{at: 0 s, rate: 130/s}, {at: 5 s, rate: 161/s}, {at: 10 s, rate: 209/s}, {at: 15 s, rate: 270/s}, {at: 20 s, rate: 339/s}, {at: 25 s, rate: 409/s}, {at: 30 s, rate: 476/s}, {at: 35 s, rate: 532/s}, {at: 40 s, rate: 574/s}, {at: 45 s, rate: 596/s}, {at: 50 s, rate: 600/s}, {at: 2 min 10 s, rate: 597/s}, {at: 2 min 15 s, rate: 575/s}, {at: 2 min 20 s, rate: 534/s}, {at: 2 min 25 s, rate: 477/s}, {at: 2 min 30 s, rate: 411/s}, {at: 2 min 35 s, rate: 340/s}, {at: 2 min 40 s, rate: 271/s}, {at: 2 min 45 s, rate: 209/s}, {at: 2 min 50 s, rate: 161/s}, {at: 2 min 55 s, rate: 131/s}]}, record_size: 500 B, partitioner: avoid_under_replicated, config: {acks: 1, linger.ms: 20, buffer.memory: 1006632, max.block.ms: 0}}
consumers:
  - {group: history, topics: [events], processing: {time: 2 ms 960 us}, protocol: cooperative, autoscaler: {kind: target_tracking, min: 1, max: 4, interval: 2 s, metric_delay: 0 s, metric: records_per_second, target: 202/s, scale_out_cooldown: 10 s, scale_in_cooldown: 10 s, high_points: 3, low_points: 15, low_at: 0.9, point: 2 s}, startup: 5 s, members: 1}
faults:
  - {at: 53 s, kind: partition, duration: 55 s, between: [[broker 1], [broker 2, broker 3]]}
  - {at: 1 min 48 s, kind: broker_crash, target: broker 1, duration: 20 s}
drain: 1 min
warmup: 5 s
description: "A small copy of day. Time: duration 24 h → 180 s, warmup 0 s → 5 s. Cluster: brokers 9 → 3, controllers 3 → 1, in containers with empty logs and no disk limit. Topic events: partitions 180 → 12. Producer playback: peak 400,000/s → 600/s, instances 40 → 2, buffer.memory 33,554,432 → 1,006,632. Group history: members 24 → 1, processing time 200 µs → 2.96 ms for the same utilization, startup 0 s → 5 s. Autoscaler of history: min 24 → 1, max 180 → 4, interval 15 s → 2 s, target 3000/s → 202/s, scale_out_cooldown 5 min → 10 s, scale_in_cooldown 5 min → 10 s, point 60 s → 2 s. Fault 1 (partition): at 12 h → 53 s, duration 60 s → 55 s, now between [[broker 1], [broker 2, broker 3]]. Fault 2 (broker_crash): at 12 h 1 min → 108 s, duration 10 min → 20 s."
