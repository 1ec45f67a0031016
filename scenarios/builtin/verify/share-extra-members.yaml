# Three members of a share group read one partition, at a rate that one member could not handle.
#
# Kafka: all members are assigned the partition, and each fetch acquires the next available records.
# Expected: a member processes 25 records/s, so the group keeps up with 50/s. Records finish out of
# order, and none is processed twice.
scenario: share-extra-members
description: Three members of a share group read one partition, at a rate that one member could not handle.
duration: 12 s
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
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 50/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, linger.ms: 5}}
consumers:
  - {group: workers, topics: [events], protocol: share, members: 3, processing: {time: 40 ms}}
objectives:
  - records.duplicated.consumed == 0
  - min(records.out_of_order) > 0
  # A single member would be 300 records behind at the end.
  - max(lag.records) < 100
