# Records that always fail are archived by a share group, and do not block the others.
#
# Kafka: the application releases a failed record, and the broker delivers it again at once. After
# five deliveries, the broker archives it.
# Expected: 2 % of the 600 records are lost, and no other record is processed twice.
scenario: share-poison-records
description: Records that always fail are archived by a share group, and do not block the others.
duration: 10 s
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
topics:
  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 60/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, linger.ms: 50}}
consumers:
  - {group: workers, topics: [events], protocol: share, members: 2, processing: {time: 3 ms, failures: {share: 2 %, lasts: forever}}}
objectives:
  - mean(records.lost.skipped) > 8
  - mean(records.lost.skipped) < 16
  - records.duplicated.consumed == 0
