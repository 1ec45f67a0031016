# All three brokers are killed in turn and return, with ELR enabled.
#
# Fault: SIGKILL of broker 1 (the leader) at 8 s, 2 at 13 s and 3 at 18 s. Broker 1 returns at
# 22 s, 3 at 26 s and 2 at 36 s. The broker session is shortened from 9 s to 3 s, so each is
# fenced before the next is killed.
# Kafka: the assignment is [1, 2, 3]. After the first kill, 2 leads with the ISR {2, 3}. After the
# second, 3 leads with the ISR {3}, acks=all is rejected and the high watermark stops. When 3 is
# killed, ISR = {} and ELR = {2, 3}. A broker that returns after an unclean shutdown is removed from
# both, so the return of 3 does not help: ELR = {2} might have more. Only when 2 has also returned
# and been removed does the controller elect the last known leader, 3. This counts as unclean,
# although no page cache was lost (A.9). ELR therefore adds the 10 s between the two returns.
# Expected: produce.stall from 13 s until broker 2 has started, after 36 s. elections.unclean is
# 1, and nothing is lost.
scenario: total-loss-elr-on
description: All three brokers are killed in turn and return. With ELR, the partition waits for two of them.
duration: 50 s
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
  config: {auto.leader.rebalance.enable: false, broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 1000}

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
    record_size: 512 B
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 10 s}

faults:
  - {at: 8 s, kind: broker_crash, target: broker 1, duration: 14 s}
  - {at: 13 s, kind: broker_crash, target: broker 2, duration: 23 s}
  - {at: 18 s, kind: broker_crash, target: broker 3, duration: 8 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 1
  # No write commits between the kill of broker 2 at 13 s and its return at 36 s.
  - min(produce.stall) > 23 s
  # Add its startup, its registration, the election, and the followers rejoining the ISR.
  - max(produce.stall) < 36 s
