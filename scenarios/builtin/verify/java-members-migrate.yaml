# A Java group migrates to the consumer protocol of Kafka 4 with a rolling restart that sets
# group.protocol=consumer.
#
# Fault: each consumer is closed, leaves the group and restarts with the new protocol after 1 s.
# The next one follows 4 s later.
# Kafka: the first consumer to return converts the group to the consumer protocol. The remaining
# eager consumers revoke everything on each change, but do not wait for each other.
# Expected: moving partitions wait for a heartbeat or two (3 s and 5 s). There is no loss and no
# duplicate.
scenario: java-members-migrate
description: A rolling restart migrates a Java group to the consumer protocol.
duration: 42 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 3, processing: {time: 1 ms}, startup: 4 s, config: {session.timeout.ms: 10000}}
faults:
  - {at: 6 s, kind: rolling_restart, target: members of readers, duration: 1 s, pause: 4 s, protocol: consumer}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - elections.unclean == 0
