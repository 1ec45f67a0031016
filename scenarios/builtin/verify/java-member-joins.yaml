# A third Java consumer joins a group with the default assignors, and all consumers stop briefly.
#
# Fault: none. Consumer 3 is closed at 0 s, before measurement starts. Its process restarts at 6 s
# and needs 5 s to start.
# Kafka: the others learn of the new consumer with their next heartbeat (3 s), revoke everything
# and rejoin at once.
# Expected: two rebalances. The pause for the join adds a few round trips to delivery.latency.
scenario: java-member-joins
description: A third Java consumer joins, and all consumers stop briefly.
duration: 20 s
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
  - {group: readers, topics: [events], members: 3, processing: {time: 1 ms}, startup: 5 s, config: {session.timeout.ms: 10000}}
faults:
  - {at: 0 s, kind: consumer_stop, target: member 3 of readers, duration: 6 s}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - max(rebalance.pause) < 4.5 s
  - max(delivery.latency) < 2 s
