# Fixes that must be deployable, and must not harm. cases_test.go describes the comments.
---
scenario: lag-target-is-never-lowered
# fix: consumers.workers.autoscaler.target=
# long: yes
duration: 6 h
runs: 6
cluster: {brokers: 3, racks: 3, hardware: m5.xlarge}
topics: [{name: events, partitions: 60, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 4, rate: {shape: diurnal, period: 6 h, peak: 2500/s, peak_to_trough: 5}, record_size: 1 KB}]
consumers: [{group: workers, topics: [events], members: 8, processing: 10 ms, startup: 30 s, autoscaler: {kind: hpa, metric: lag, target: 1000, min: 1, max: 60}}]
objectives: [max(lag.time) < 30 s]
---
scenario: partitioner-advice
# fix: producers.p.config.partitioner.availability.timeout.ms=500
# long: yes
duration: 60 s
runs: 6
cluster: {brokers: 6, controllers: 3, hardware: m7g.large}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 500/s, record_size: 500 B, config: {acks: 1}}]
faults: [{at: 10 s, kind: broker_pause, target: leader of t-0, duration: 40 s}]
objectives: [p99(produce.latency) < 1 s]
---
scenario: throttle-fix-stops-the-move
# not: faults.0.throttle=40MB/s
# long: yes
duration: 12 h
runs: 6
cluster: {brokers: 6, racks: 3, controllers: 3, logs: full, hardware: {profile: m5.large-gp2, cores: 8, network: 600 MB/s}}
topics: [{name: logs, partitions: 72, replication_factor: 3, config: {retention.ms: 43200000, min.insync.replicas: 2}}]
producers: [{name: app, topic: logs, instances: 20, rate: 120 MB/s, record_size: 1 KB, config: {linger.ms: 50, batch.size: 262144}}]
faults: [{at: 1 h, kind: add_brokers, count: 3, throttle: 250 MB/s}]
objectives: [produce.success >= 99.99 %]
