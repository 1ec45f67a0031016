# A day with an autoscaled group and three random crashes, for BenchmarkAutoscaledDayRun.
scenario: autoscaled-day
duration: 24 h
warmup: 1 min
replications: 40
seed: 11
cluster: {kafka: "4.3", brokers: 24, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: t, partitions: 1000, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: p, topic: t, instances: 200, rate: {peak: 1M/s, peak_to_trough: 5, period: 24 h, shape: diurnal}, record_size: 500 B, keys: none, client: java, config: {acks: 1}}
consumers:
  - {group: g, topics: [t], autoscaler: {kind: target_tracking, metric: records_per_second, target: 2200/s, min: 60, max: 600, interval: 15 s, scale_out_cooldown: 300 s, scale_in_cooldown: 300 s}, protocol: cooperative, processing: {time: 0.3 ms, distribution: exponential, threads: 1}, commit: after_processing, client: java}
faults:
  - {at: 5 h, kind: broker_crash, target: random, duration: 10 min}
  - {at: 12 h, kind: broker_crash, target: random, duration: 10 min}
  - {at: 19 h, kind: broker_crash, target: random, duration: 10 min}
objectives: []
