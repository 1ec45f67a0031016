# A leader of Kafka 3.9 is killed and restarted at once.
#
# Fault: SIGKILL of broker 1, which leads both topics, and a restart after 1 s.
# Kafka: the controller fences it exactly 9 s after its last heartbeat, where 4.x waits for a periodic
# check. The new process cannot register before that, and its retries back off exponentially (0.2).
# Expected: leader.failover of 7 to 9 s. acks=1 loses at most a few records, and acks=all none.
scenario: kafka3-leader-killed
description: A leader of Kafka 3.9 is killed, and producers with acks=1 and acks=all wait 7 to 9 s for the election.
duration: 25 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "3.9", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: fast, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
  - {name: safe, partitions: 1, replication_factor: 3, assignment: [[1, 3, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: fast, topic: fast, instances: 1, rate: 100/s, record_size: 512 B, config: {acks: 1}}
  - {name: safe, topic: safe, instances: 1, rate: 100/s, record_size: 512 B, config: {acks: all}}
faults:
  - {at: 5 s, kind: broker_crash, target: broker 1, duration: 1 s}
objectives:
  - records.lost.acked{topic=safe} == 0
  - max(records.lost.acked) < 10
  - min(leader.failover) > 6.8 s
  - max(leader.failover) < 9.3 s
