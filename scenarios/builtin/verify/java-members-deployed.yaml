# A deployment restarts three Java consumers one at a time.
#
# Fault: each consumer is closed, leaves the group and restarts after 1 s. The next one follows
# 1 s later.
# Kafka: each leave and each return causes a rebalance. With the default assignors, all consumers
# stop until the last one has found out with its next heartbeat (3 s).
# Expected: at most two rebalances per consumer, or fewer if a return coincides with the next leave.
# There is no loss and no duplicate, because a closing consumer commits first.
scenario: java-members-deployed
description: A deployment restarts the consumers of a Java group one at a time.
duration: 38 s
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
  - {at: 6 s, kind: rolling_restart, target: members of readers, duration: 1 s, pause: 1 s}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - elections.unclean == 0
