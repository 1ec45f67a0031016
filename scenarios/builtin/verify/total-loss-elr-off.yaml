# All three brokers are killed in turn and return, with ELR disabled.
#
# Fault: SIGKILL of broker 1 (the leader) at 8 s, 2 at 13 s and 3 at 18 s. Broker 1 returns at
# 22 s, 3 at 26 s and 2 at 36 s. The broker session is shortened from 9 s to 3 s, so each is
# fenced before the next is killed.
# Kafka: the assignment is [1, 2, 3]. After the first kill, 2 leads with the ISR {2, 3}. After the
# second, 3 leads with the ISR {3}, acks=all is rejected and the high watermark stops. When 3 is
# killed, it stays in the ISR as its only member, and there is no leader. When it returns, it is
# elected cleanly, and broker 1 rejoins the ISR (A.9). total-loss-elr-on needs one more broker to
# return.
# Expected: produce.stall from 13 s until broker 3 has started, after 26 s. There is no unclean
# election and no loss.
scenario: total-loss-elr-off
description: All three brokers are killed in turn and return. Without ELR, the partition waits for its last leader.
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
  features: {eligible_leader_replicas: false}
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
  - elections.unclean == 0
  # No write commits between the kill of broker 2 at 13 s and the return of broker 3 at 26 s.
  - min(produce.stall) > 13 s
  # Add its startup, its registration, the election, and the followers rejoining the ISR.
  - max(produce.stall) < 26 s
