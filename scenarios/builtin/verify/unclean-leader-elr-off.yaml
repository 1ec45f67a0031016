# Unclean leader election is enabled, and ELR is disabled.
#
# Fault: packets between brokers 1 (the leader) and 3 are dropped from 10 s, so the ISR
# is {1, 2} 5 to 7.5 s later. Packets between 1 and 2 are dropped from 20 s, so the ISR
# becomes {1}. Broker 1 is killed at 30 s. The links heal at 42 s, and broker 1 restarts
# at 44 s. replica.lag.time.max.ms is 5 s to keep the run short.
# Kafka, with the assignment [1, 3, 2]: after the second link fails, the ISR is {1} and
# writes are rejected. When broker 1 is fenced, no in-sync replica is alive, so the first
# live replica in the assignment is elected. That is broker 3, which has nothing after
# 10 s. Without ELR, the controller does not know that broker 2 has every committed
# record (see unclean-leader-elr-on). Brokers 2 and 1 truncate their logs to match broker
# 3.
# Expected: one unclean election. Despite acks=all, lost.acked = 400/s x the 10 s between
# the link failures, or about 4,000, in every run. The topic has one partition, because a
# follower that has the whole log stays in the ISR even without fetching. It has no
# consumers, so a record counts as delivered if it is in the log at the end.
scenario: unclean-leader-elr-off
description: Followers drop out of the ISR one by one, and then the leader is killed. An unclean election picks the most stale replica.
duration: 60 s
drain: 40 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  features: {eligible_leader_replicas: false}
  config: {auto.leader.rebalance.enable: false, replica.lag.time.max.ms: 5000}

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
    record_size: 512 B
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

faults:
  - {at: 10 s, kind: partition, between: [[broker 1], [broker 3]], duration: 32 s}
  - {at: 20 s, kind: partition, between: [[broker 1], [broker 2]], duration: 22 s}
  - {at: 30 s, kind: broker_crash, target: broker 1, duration: 14 s}

objectives:
  # The records acknowledged from 10 s to 20 s, give or take the batches in flight at both ends
  # and 4 standard deviations of the arrivals.
  - min(records.lost.acked) > 3600
  - max(records.lost.acked) < 4400
  - elections.unclean == 1
  - records.lost.expired == 0
