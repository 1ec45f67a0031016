# A leader is killed under a Kafka Streams application with tumbling windows.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: the broker has a replica of every partition, so writes with acks=all stall until it is
# fenced, about 10 s later. Each of the four producer instances then sends its backlog. The first
# backlog advances a partition's stream time, so Streams drops much of the others as late.
# Expected: nothing is lost, but records.late is up to three quarters of 150/s x 10 s.
scenario: streams-leader-kill
description: A leader is killed, and Kafka Streams drops the backlog of the slower producers as late.
duration: 24 s
drain: 40 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 4, rate: 150/s, record_size: 256 B, sessions: {length: 5 s, every: 1 s}, config: {acks: all}}
consumers:
  - {group: history, topics: [events], members: 1, framework: streams, processing: {time: 1 ms}, windows: {size: 2 s, grace: 1 s}, config: {session.timeout.ms: 10000}}
faults:
  - {at: 6 s, kind: broker_crash, target: leader of events-0, duration: 12 s}
objectives:
  - records.lost.acked == 0
  # At most all 150 records/s of a 12 s outage.
  - max(records.late) < 1800
