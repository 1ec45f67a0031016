# A member of a share group is paused, and its locked records block the in-flight window.
#
# Fault: SIGSTOP of member 1 of 2 for 6 s. Both members read the only partition.
# Kafka: the paused member holds its records until their locks expire after 4 s. The window of 100
# offsets is full after 1.7 s, so the other member has to wait too.
# Expected: lag reaches the lock duration, and the paused member repeats its records when it
# resumes.
scenario: share-member-paused
description: A member of a share group is paused, and its locked records block the in-flight window.
duration: 13 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
    share.coordinator.state.topic.num.partitions: 3
    group.share.min.heartbeat.interval.ms: 1000
    group.share.heartbeat.interval.ms: 1000
    group.share.min.record.lock.duration.ms: 4000
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 60/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: workers, topics: [events], protocol: share, members: 2, processing: {time: 8 ms}, config: {share.record.lock.duration.ms: 4000, share.partition.max.record.locks: 100}}
faults:
  - {at: 5 s, kind: consumer_pause, target: member 1 of workers, duration: 6 s}
objectives:
  - records.lost.skipped == 0
  - max(lag.time) < 6 s
