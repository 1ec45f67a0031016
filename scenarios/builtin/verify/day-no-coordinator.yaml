# A Java consumer commits synchronously while its group has no coordinator.
#
# Fault: broker 1 is killed for 75 s. __consumer_offsets has one replica, and one partition on each
# broker. The three groups hash to different partitions, so exactly one loses its coordinator.
# Kafka: commitSync blocks for default.api.timeout.ms (60 s). The consumer then polls once and blocks again.
# Expected: one group lags by a minute or more, and the others only until the broker is fenced.
scenario: day-no-coordinator
description: A synchronous commit blocks a Java consumer for as long as its group has no coordinator.
duration: 95 s
drain: 30 s
warmup: 4 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, offsets.topic.replication.factor: 1}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 50/s, record_size: 512 B, keys: {count: 12000, skew: 0}, config: {acks: all, linger.ms: 200}}
consumers:
  - {group: readers-*, count: 3, topics: [events], members: 1, commit: after_each_poll, processing: {time: 2 ms}}
faults:
  - {at: 5 s, kind: broker_crash, target: broker 1, duration: 75 s}
objectives:
  - records.lost.acked == 0
  # At least one blocked commit, and at most the outage, the broker's startup and a rebalance.
  - max(lag.time) > 59 s
  - max(lag.time) < 100 s
