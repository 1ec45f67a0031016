# Unclean leader election and ELR are both enabled.
#
# Fault: packets between brokers 1 (the leader) and 3 are dropped from 10 s, so the ISR is {1,
# 2} 5 to 7.5 s later. Packets between 1 and 2 are dropped from 20 s, so the ISR becomes {1}.
# Broker 1 is killed at 30 s. The links heal at 42 s, and broker 1 restarts at 44 s.
# replica.lag.time.max.ms is 5 s to keep the run short.
# Kafka, with the assignment [1, 3, 2]: after the second link fails, the ISR is below
# min.insync.replicas, so the high watermark stops. Broker 2 keeps every committed record, and
# the controller records ELR = {2}. When broker 1 is fenced, broker 2 is elected cleanly,
# although broker 3 comes first in the assignment.
# Expected: no loss and no unclean election. Compare with unclean-leader-elr-off. The topic has
# one partition, because a follower that has the whole log stays in the ISR even without
# fetching. It has no consumers, so a record counts as delivered if it is in the log at the
# end.
scenario: unclean-leader-elr-on
description: Followers drop out of the ISR one by one, and then the leader is killed. ELR elects the replica that has every committed record.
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
  features: {eligible_leader_replicas: true}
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
  - records.lost.acked == 0
  - elections.unclean == 0
  - records.duplicated.produced == 0
  - records.lost.expired == 0
  # From the second link failure (20 s) until broker 1 is fenced (40.1 s at the latest), plus the
  # client's refresh, and 1 s for a follower that fetches too early.
  - max(produce.stall) < 25 s
