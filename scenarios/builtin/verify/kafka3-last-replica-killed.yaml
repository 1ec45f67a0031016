# The ISR of Kafka 3.9 shrinks below min.insync.replicas, and then the leader is killed.
#
# Fault: both followers shut down, and one returns after the leader has been killed. The leader
# returns last. The broker session is shortened from 9 s to 3 s.
# Kafka: while the leader is alone, it rejects acks=all and accepts acks=1. There are no eligible leader
# replicas, so the follower cannot take over, although it has every committed record (A.9).
# Expected: both partitions are offline until the leader is back. Nothing is lost.
scenario: kafka3-last-replica-killed
description: The last in-sync replica of Kafka 3.9 is killed, and the partitions wait for it although a follower is back.
duration: 28 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "3.9"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false, broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 1000}
topics:
  - {name: fast, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
  - {name: safe, partitions: 1, replication_factor: 3, assignment: [[1, 3, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: fast, topic: fast, instances: 1, rate: 100/s, record_size: 512 B, config: {acks: 1}}
  - {name: safe, topic: safe, instances: 1, rate: 100/s, record_size: 512 B, config: {acks: all}}
faults:
  - {at: 4.5 s, kind: broker_stop, target: broker 3}
  - {at: 6 s, kind: broker_stop, target: broker 2, duration: 4 s}
  - {at: 9 s, kind: broker_crash, target: broker 1, duration: 9 s}
objectives:
  - records.lost.acked == 0
  - elections.unclean == 0
  # From the second shutdown until the leader has returned.
  - min(produce.stall) > 11 s
