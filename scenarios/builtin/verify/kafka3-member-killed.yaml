# A Java consumer is killed in a group with the old coordinator of Kafka 3.9.
#
# Fault: SIGKILL of consumer 1 of 2, which does not return.
# Kafka: the classic protocol is the same as in 4.x. The coordinator waits until session.timeout.ms
# (6 s) after the last heartbeat, and the other consumer learns of the rebalance from its own.
# Expected: rebalance.pause of 4 to 8 s, and duplicated.consumed of up to 50/s x 5 s.
scenario: kafka3-member-killed
description: A consumer of Kafka 3.9 is killed, and its partitions wait for its session timeout.
duration: 18 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "3.9", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 1, rate: 100/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 2, processing: {time: 1 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 6 s, kind: consumer_crash, target: member 1 of readers}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - max(records.duplicated.consumed) < 330
  - max(rebalance.pause) < 9 s
