# A librdkafka consumer that takes one record per call is killed, and its uncommitted records are
# repeated.
#
# Fault: SIGKILL of consumer 1 of 2, which does not return.
# Kafka: its partition moves after session.timeout.ms (6 s). The client committed in the background
# every 5 s.
# Expected: up to 5 s of the partition's records are processed twice. At most one record is lost.
scenario: librdkafka-member-killed
description: A librdkafka consumer that takes one record per call is killed, and its uncommitted records are repeated.
duration: 15 s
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
topics:
  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, client: librdkafka, rate: 100/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, processing: {time: 1 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 1000}}
faults:
  - {at: 6 s, kind: consumer_crash, target: member 1 of readers}
objectives:
  - max(records.lost.skipped) <= 1
  # 5 s at 50/s, plus five standard deviations.
  - max(records.duplicated.consumed) < 330
