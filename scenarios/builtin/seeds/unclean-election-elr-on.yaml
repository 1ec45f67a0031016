# Question: What is lost when a broker crashes or stops responding?
#
# An election from the eligible leader replicas (ELR, KIP-966) loses nothing.
#
# The events are the same as in unclean-election-elr-off, with replicas [1, 3, 2]:
# - 10 s: The link between brokers 1 and 3 fails. Broker 3 falls behind, and the ISR shrinks to {1,
#   2}.
# - 25 s: The link between brokers 1 and 2 fails, and the ISR shrinks to {1}. That is below
#   min.insync.replicas=2, so the high watermark stops. Broker 2 therefore keeps every committed
#   record, and the controller marks it as eligible: ELR = {2}.
# - 35 s: Broker 1 crashes.
# - 44 s: Broker 1 is fenced, which leaves ISR = {} and ELR = {1, 2}. Broker 2 is elected cleanly,
#   although broker 3 comes first in the assignment and unclean elections are enabled.
# - Broker 3 catches up with broker 2 and joins the ISR, and writes resume.
#
# ELR is enabled in new clusters from Kafka 4.1, but not in upgraded clusters.
#
# Look at records.lost.acked, elections.unclean and under_min_isr.time in both scenarios. The topic
# has no consumers, so a record counts as delivered if it is in the log at the end.
#
# Try:
#   --set topics.ledger.config.unclean.leader.election.enable=false
#       Nothing changes, because this election is clean.
#   --set cluster.features.eligible_leader_replicas=false
#   --set producers.postings.config.acks=1
#       Records that only broker 1 had are lost even in this election.
scenario: unclean-election-elr-on
description: Followers drop out of the ISR one by one, and then the leader crashes. ELR elects the replica that has every committed record.
duration: 70 s
drain: 30 s
warmup: 5 s
replications: 30
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container
  features: {eligible_leader_replicas: true}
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
  - records.lost.acked == 0

expect:
  # Every acknowledged record was on brokers 1 and 2, and broker 2 becomes leader.
  - records.lost.acked == 0
  # The elections are clean, because the controller knows which replica is eligible.
  - elections.unclean == 0
  # Retries of idempotent producers are deduplicated across the leader change.
  - records.duplicated.produced == 0
  # The client retries for delivery.timeout.ms (2 min), so nothing expires.
  - records.lost.expired == 0
  # The stall runs from the second link failure (25 s) until broker 1 is fenced (45.2 s at the
  # latest). The client's next metadata refresh and a follower's 1 s fetch backoff add to it.
  - max(produce.stall) < 25 s
