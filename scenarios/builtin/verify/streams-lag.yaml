# A Kafka Streams application with session windows falls behind and catches up.
#
# Fault: processing takes 20 ms instead of 2 ms for 12 s, so the group handles 50 of 150 records/s.
# Kafka: the grace period runs on stream time, so lag alone makes no record late. The producer
# mobile holds its records for up to 4 s (linger.ms). Its older ones arrive after the gap and the
# grace period (2 s together) have passed, with or without the fault.
# Expected: lag.time of about 8 s plus linger.ms, and records.late of about half of 50/s x 26 s.
scenario: streams-lag
description: Kafka Streams falls behind, and drops only the records that a slow producer delivers late.
duration: 26 s
drain: 40 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 1, rate: 100/s, record_size: 256 B, sessions: {length: 5 s, every: 1 s}, config: {acks: all}}
  - {name: mobile, topic: events, instances: 1, rate: 50/s, record_size: 256 B, sessions: {length: 5 s, every: 1 s}, config: {acks: all, linger.ms: 4000, batch.size: 131072}}
consumers:
  - {group: history, topics: [events], members: 1, framework: streams, processing: {time: 2 ms}, windows: {session: 1500 ms, grace: 500 ms}, config: {session.timeout.ms: 10000}}
faults:
  - {at: 6 s, kind: slow_downstream, target: members of history, factor: 10, duration: 12 s}
objectives:
  - records.lost.acked == 0
  # Only records of mobile can be late: fewer than 50/s x 26 s.
  - max(records.late) < 1300
