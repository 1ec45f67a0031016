# Measures how long partitions are unassigned with eager rebalancing, when one Java consumer is
# killed and another joins.
#
# Fault: two groups of two consumers read the same topic. In `loses`, consumer 1 is killed at 10 s.
# In `gains`, consumer 2 is closed at 0 s, before measurement starts. It restarts at 12 s and
# needs 5 s to start.
# Kafka: the existing consumer learns of the new one with its next heartbeat and revokes everything.
# Both then get their partitions at once.
# Expected: see rebalance.pause of `loses`, and the maximum delivery.latency of `gains`.
# `java-rebalance-cooperative` and `java-rebalance-consumer` use the other protocols, with the same
# 3 s heartbeats and 10 s sessions.
scenario: java-rebalance-eager
description: One Java consumer is killed and another joins, with eager rebalancing.
duration: 30 s
drain: 30 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config:
    auto.leader.rebalance.enable: false
    group.consumer.min.session.timeout.ms: 10000
    group.consumer.session.timeout.ms: 10000
    group.consumer.min.heartbeat.interval.ms: 3000
    group.consumer.heartbeat.interval.ms: 3000
topics:
  - {name: events, partitions: 6, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
consumers:
  - {group: loses, topics: [events], members: 2, protocol: eager, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
  - {group: gains, topics: [events], members: 2, protocol: eager, processing: {time: 1 ms}, startup: 5 s, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
faults:
  - {at: 10 s, kind: consumer_crash, target: member 1 of loses}
  - {at: 0 s, kind: consumer_stop, target: member 2 of gains, duration: 12 s}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # The session timeout, plus the other consumer's next heartbeat.
  - max(rebalance.pause{group=loses}) < 13.5 s
  # All consumers stop for a few round trips.
  - max(delivery.latency{group=gains}) < 1 s
