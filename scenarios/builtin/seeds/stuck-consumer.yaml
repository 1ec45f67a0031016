# Question: How far do consumers lag, and what is processed twice?
#
# A consumer's application hangs, while its client keeps sending heartbeats. In your own scenarios,
# `kind: consumer_hang` is the shortest way to simulate this.
#
# What happens: the first record that consumer 1 takes after 12 s blocks it for 40 s, like a call
# without a timeout to a service that is down. Heartbeats come from a background thread, so
# session.timeout.ms (45 s) never expires. Instead, a Java client leaves the group if the
# application does not poll within max.poll.interval.ms (docs/kafka.md C.1). That is 15 s here and
# 5 min by default. franz-go has no such limit, so a hung franz-go consumer keeps its partitions.
#
# Duplicates: the consumer leaves without committing, so the new owners start at its last
# auto-commit (auto.commit.interval.ms, 5 s). The record that it hangs on is also processed twice.
# The new owner processes it at about 30 s, and the hung consumer finishes it at 52 s, before it
# learns that it has left the group.
#
# Look at:
# - lag.time, which is the poll interval plus the rebalance, not 40 s.
# - rebalances: the consumer leaves and later rejoins.
# - records.duplicated.consumed.
#
# Try:
#   --set consumers.recommendations.config.max.poll.interval.ms=300000
#       With the default, the lag is the full 40 s.
#   --set consumers.recommendations.commit=after_each_poll
#       Only the one record is duplicated.
#   --set consumers.recommendations.config.max.poll.interval.ms=2000
#       This is also the time limit for rejoining in a rebalance. With heartbeats every 3 s, some
#       consumers miss it, are evicted and rejoin, which causes a rebalance storm.
scenario: stuck-consumer
description: A consumer's application hangs, and its partitions wait for max.poll.interval.ms instead of the session timeout.
duration: 70 s
drain: 30 s
warmup: 5 s
replications: 10
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: events
    partitions: 8
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 400/s
    record_size: 1 KiB
    keys: {count: 10000, skew: 0}   # uniform keys: 50/s per partition
    client: java

consumers:
  - group: recommendations
    topics: [events]
    members: 4                         # 2 partitions and 100/s each
    protocol: cooperative
    processing: {time: 1 ms, distribution: fixed}
    client: java
    config: {max.poll.records: 1, max.poll.interval.ms: 15000, auto.offset.reset: earliest}

faults:
  # One record takes 1 ms x 40,000. The fault lasts long enough to affect a record (one arrives
  # every 10 ms), and ends before that record is finished.
  - {at: 12 s, kind: slow_downstream, target: member 1 of recommendations, factor: 40000, duration: 500 ms}

objectives:
  - records.lost.acked == 0
  # No record is processed more than 30 s late.
  - max(lag.time) < 30 s

expect:
  # A hung application loses nothing.
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - records.in_flight_at_end == 0
  # Its partitions wait for the poll interval of 15 s.
  - max(lag.time) > 15 s
  # Add up to 3 s until the others find out (heartbeat.interval.ms), the rebalance, and up to 5 s
  # of uncommitted records that are processed again.
  - max(lag.time) < 25 s
  # One rebalance when the consumer leaves. Its return takes two more, because cooperative consumers
  # first revoke the partitions that move. A fourth occurs if heartbeats are out of phase.
  - min(rebalances) >= 2
  - max(rebalances) <= 4
  # One heartbeat interval and the join. The 15 s before do not count, because the partition still
  # had an owner.
  - max(rebalance.pause) < 5 s
  # The record that it hangs on, plus up to 5 s of 100/s since its last commit.
  - min(records.duplicated.consumed) >= 1
  - max(records.duplicated.consumed) < 620
