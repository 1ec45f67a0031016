# Disks fail so often that separately sampled incidents overlap on the same partitions. The time for
# which a partition is unavailable counts once, so it cannot exceed the duration of the run.
# model: flow
scenario: overlapping-incidents-count-once
duration: 20 s
replications: 6
cluster: {brokers: 12, racks: 3, controllers: 0}
topics: [{name: events, partitions: 12, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 200/s, record_size: 100 B}]
faults: [{process: exponential, mtbf: 10 s, each: disk, kind: disk_loss, duration: 10 min}]
expect:
  - max(leaderless.time) <= 240 s # 12 partitions for 20 s
