# Question: What is lost when a broker crashes or stops responding?
#
# The last replica in the ISR loses its machine, and committed records are lost without an unclean
# election.
#
# What happens, with replicas [1, 2, 3], acks=all and min.insync.replicas=2:
# - 10 s: Broker 1 crashes and is fenced by 20.1 s. The ISR is {2, 3}, and broker 2 leads.
# - 30 s: Broker 2 is shut down for maintenance. Broker 3 leads with the ISR {3}, which is below
#   min.insync.replicas, so writes are rejected.
# - 40 s: Broker 3's machine fails. Kafka does not fsync before it acknowledges (docs/kafka.md
#   A.11). The kernel writes back pages that are 30 s old, checking every 5 s, so newer data is
#   lost. Broker 3 stays in the ISR as its last member.
# - 50 s: Broker 2 returns with every committed record. It cannot lead, because it is not in the
#   ISR and unclean elections are disabled.
# - 60 s: Broker 3 returns without the end of its log. It is in the ISR, so its election is clean.
#   Broker 2 follows it and truncates the records that broker 3 lacks.
#
# The records acknowledged in the 30 to 35 s before the machine failed are lost. This violates no
# guarantee: min.insync.replicas=2 promises two replicas at the time of the acknowledgement, and the
# ISR may shrink to one afterwards (KIP-966, "last replica standing").
#
# The fix is eligible leader replicas (KIP-966). They are enabled in new clusters from Kafka 4.1,
# but not in upgraded clusters such as this one. The controller then remembers that broker 2 has all
# committed records and shut down cleanly. Broker 2 leads as soon as it returns, and nothing is
# lost.
#
# Look at records.lost.acked, elections.unclean (0) and leaderless.time. produce.stall depends on
# the clients: a failed machine closes no connections, so they notice only after request.timeout.ms,
# 30 s after their last request (docs/kafka.md B.1).
#
# Try:
#   --set cluster.features.eligible_leader_replicas=true
#       Nothing is lost. A leader is elected 10 s sooner, although the clients do not notice.
#   --set producers.postings.config.request.timeout.ms=10000
#       The clients notice sooner.
#   --set topics.ledger.config.flush.messages=1
#       Every batch is flushed to disk, and nothing is lost.
#   --set faults.2.kind=broker_crash
#       Only the process fails, so the page cache survives.
scenario: last-replica-standing
description: The last replica in the ISR loses its page cache and becomes leader again, so committed records are lost.
duration: 80 s
drain: 40 s
warmup: 5 s
replications: 12
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container
  features: {eligible_leader_replicas: false}

topics:
  - name: ledger
    partitions: 1
    replication_factor: 3
    assignment: [[1, 2, 3]]
    config: {min.insync.replicas: 2}

producers:
  - name: postings
    topic: ledger
    instances: 2
    rate: 200/s
    record_size: 1 KiB
    client: java

faults:
  - {at: 10 s, kind: broker_crash, target: broker 1, duration: 60 s}
  - {at: 30 s, kind: broker_stop, target: broker 2, duration: 20 s}
  - {at: 40 s, kind: machine_loss, target: broker 3, duration: 20 s}

objectives:
  # Fails. It passes with eligible leader replicas.
  - records.lost.acked == 0

expect:
  # The lost records were acknowledged after 5 to 10 s (older pages are flushed by 40 s) and
  # before 30 s. Records sent during the 7.0 to 10.1 s until broker 1 was fenced were acknowledged
  # afterwards. That is 20 to 25 s x 200/s, with 4 standard deviations.
  - min(records.lost.acked) > 3700
  - max(records.lost.acked) < 5300
  # Every election was clean.
  - elections.unclean == 0
  # The stall runs from broker 2's shutdown at 30 s until the clients time out, 30 s after their
  # last request before 40 s or their first one after it. By then, attempts are up to 1.2 s apart
  # (retry.backoff.max.ms plus jitter), including the successful one.
  - min(produce.stall) > 39 s
  - max(produce.stall) < 44 s
  # The records stay buffered meanwhile, because delivery.timeout.ms is 2 min.
  - records.lost.expired == 0
  - records.lost.buffer == 0
