# A Java consumer is killed in a group with the default assignors.
#
# Fault: SIGKILL of consumer 1 of 3, which does not return.
# Kafka: the coordinator waits until session.timeout.ms (10 s) after its last heartbeat. The
# assignors [range, cooperative-sticky] select eager rebalancing, so all consumers revoke
# everything and rejoin. Records since its last auto-commit (every 5 s, within poll) are processed
# again.
# Expected: rebalance.pause of 7 to 15 s, and duplicated.consumed of up to 67/s x 5 s.
scenario: java-member-killed
description: A Java consumer is killed, and its partitions wait for its session timeout.
duration: 25 s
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
  - {group: readers, topics: [events], members: 3, processing: {time: 1 ms}, config: {session.timeout.ms: 10000}}
faults:
  - {at: 6 s, kind: consumer_crash, target: member 1 of readers}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # 67/s for at most 5 s since the last commit, plus the current poll.
  - max(records.duplicated.consumed) < 430
  - max(rebalance.pause) < 15 s
