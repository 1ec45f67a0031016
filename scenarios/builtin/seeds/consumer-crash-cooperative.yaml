# Question: How far do consumers lag, and what is processed twice?
#
# A consumer crashes in a group with cooperative rebalancing, and the others keep consuming.
#
# What happens: as in consumer-crash-eager, the crashed consumer's partitions wait until
# session.timeout.ms (10 s here, 45 s by default) after its last heartbeat or commit. In the
# rebalance, the other consumers keep reading their own partitions and share out the orphaned ones.
# The consumer's return takes two rebalances: one revokes the partitions that it will get, and one
# assigns them. Only partitions that move are paused.
#
# Duplicates: the client commits every 5 s, so the new owner reprocesses the records since the last
# commit. Nothing is skipped, because offsets are committed after processing.
#
# Look at:
# - rebalance.pause: session timeout + heartbeat + join, for the crashed consumer's partitions.
# - records.duplicated.consumed, lag.time, lag.records and lag.drain.
# - The p99 of delivery.latency, which differs from consumer-crash-eager.
#
# Try:
#   --set consumers.recommendations.config.session.timeout.ms=45000
#   --set consumers.recommendations.protocol=eager
#   --set consumers.recommendations.commit=after_each_poll
#       There are very few duplicates.
#   --set consumers.recommendations.commit=before_processing
#       Records are skipped instead of duplicated.
scenario: consumer-crash-cooperative
description: A consumer crashes and returns. With cooperative rebalancing, the others keep consuming.
duration: 60 s
drain: 30 s
warmup: 5 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: events
    partitions: 12
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 4
    rate: 1200/s
    record_size: 1 KiB
    client: java

consumers:
  - group: recommendations
    topics: [events]
    members: 4                         # 3 partitions and 300/s each
    protocol: cooperative
    processing: {time: 1 ms, distribution: exponential}
    client: java
    config: {session.timeout.ms: 10000, auto.offset.reset: earliest}

faults:
  - {at: 15 s, kind: consumer_crash, target: member 1 of recommendations, duration: 25 s}

objectives:
  - records.lost.acked == 0
  # No record is processed more than 30 s late.
  - max(lag.time) < 30 s

expect:
  # A consumer crash loses nothing, because uncommitted records are read again.
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # 300/s for at most 5 s since the last commit (half of that on average), plus the current poll.
  - max(records.duplicated.consumed) < 1800
  # The 10 s session timeout, up to 3 s until every consumer's next heartbeat, and less than a
  # second to rejoin and start.
  - max(rebalance.pause) < 14 s
  # The new owner starts at the last commit, at most 5 s before the crash. Each second of backlog
  # takes it less than a second to process.
  - max(lag.time) < 20 s
  # The sticky assignor gives each remaining consumer one orphaned partition. A backlog of 20 s x
  # 100/s, cleared at 1,000/s - 400/s, takes 3.3 s plus the polls in between.
  - max(lag.drain) < 5 s
