# A leader of Kafka 3.9 shuts down and restarts at once.
#
# Fault: SIGTERM for broker 1, which leads both topics and restarts as soon as it has exited.
# Kafka: the shutdown ends its session, so the new process registers at once (0.2). In 4.x it waits
# until 9 s after its last heartbeat, as in restart-after-sigterm.
# Expected: stalls of about a second at most. The partitions are under-replicated only for the
# shutdown and the startup.
scenario: kafka3-leader-stopped
description: A leader of Kafka 3.9 shuts down, and rejoins without waiting for its old session to expire.
duration: 26 s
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
  - {at: 5 s, kind: broker_stop, target: broker 1, duration: 100 ms}
objectives:
  - records.lost.acked{topic=safe} == 0
  - elections.unclean == 0
  - max(produce.stall) < 3 s
  - max(leader.failover) < 1 s
