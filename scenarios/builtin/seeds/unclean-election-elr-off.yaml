# Question: What is lost when a broker crashes or stops responding?
#
# An unclean election without eligible leader replicas (ELR) loses committed records.
#
# What happens, with replicas [1, 3, 2], where broker 1 leads and broker 3 is next in line:
# - 10 s: The link between brokers 1 and 3 fails. Broker 3 falls behind, and the ISR shrinks to {1,
#   2}.
# - 25 s: The link between brokers 1 and 2 fails, and the ISR shrinks to {1}. That is below
#   min.insync.replicas=2, so writes are rejected and the high watermark stops. Broker 2 still has
#   every committed record.
# - 35 s: Broker 1, the only in-sync replica, crashes.
# - 44 s: Broker 1 is fenced. unclean.leader.election.enable is true, so the first live replica in
#   the assignment becomes leader. That is broker 3, which has nothing after 10 s. Without ELR, the
#   controller does not know that broker 2 has more (see unclean-election-elr-on).
# - Broker 2 follows broker 3 and truncates its log. So does broker 1 when it returns at 55 s.
#
# Everything that was acknowledged with acks=all between 10 s and 25 s is lost from every disk.
#
# The topic has one partition on purpose. A replica that has the leader's whole log stays in the ISR
# even if it stops fetching. With more partitions, some would receive no writes between the link
# failure and the crash, because the client is blocked on the others. Those would elect broker 2
# cleanly.
#
# Look at records.lost.acked, elections.unclean and under_min_isr.time in both scenarios. The topic
# has no consumers, so a record counts as delivered if it is in the log at the end.
#
# Try:
#   --set topics.ledger.config.unclean.leader.election.enable=false
#       Nothing is lost, but there is no leader until broker 1 returns.
#   --set cluster.features.eligible_leader_replicas=true
#   --set producers.postings.config.acks=1
#       More records are acknowledged, and more are lost.
scenario: unclean-election-elr-off
description: Followers drop out of the ISR one by one, and then the leader crashes. An unclean election picks the most stale replica.
duration: 70 s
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
  features: {eligible_leader_replicas: false}
  # 5 s instead of 30 s keeps the scenario short. A follower leaves the ISR 5 to 7.5 s after it
  # was last caught up, because the check runs every 2.5 s.
  config: {replica.lag.time.max.ms: 5000}

topics:
  - name: ledger
    partitions: 1
    replication_factor: 3
    assignment: [[1, 3, 2]]
    config: {min.insync.replicas: 2, unclean.leader.election.enable: true}

producers:
  - name: postings
    topic: ledger
    instances: 2
    rate: 400/s
    record_size: 1 KiB
    client: java

faults:
  - {at: 10 s, kind: partition, between: [[broker 1], [broker 3]], duration: 40 s}
  - {at: 25 s, kind: partition, between: [[broker 1], [broker 2]], duration: 25 s}
  - {at: 35 s, kind: broker_crash, target: broker 1, duration: 20 s}

objectives:
  # Fails. unclean-election-elr-on passes.
  - records.lost.acked == 0

expect:
  # Exactly the records acknowledged from 10 s to 25 s: 400/s x 15 s = 6,000, give or take the
  # batches in flight at both ends and random arrivals.
  - max(records.lost.acked) < 6600
  - min(records.lost.acked) > 5400
  # There is one unclean election. Broker 1 can regain leadership only through a preferred leader
  # election, which is clean.
  - elections.unclean == 1
  # The client retries for delivery.timeout.ms (2 min), so nothing expires.
  - records.lost.expired == 0
