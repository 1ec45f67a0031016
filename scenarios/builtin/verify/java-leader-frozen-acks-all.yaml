# A leader is paused for 15 s, and Java producers with acks=all lose nothing.
#
# Fault: SIGSTOP of the leader of events-0, and SIGCONT 15 s later.
# Kafka: as in java-leader-frozen-acks-1, but the zombie cannot acknowledge on its own. It reports
# that it is no longer the leader, and the clients resend everything to the new one.
# Expected: produce.stall equals the pause, although new leaders are elected after 7.0 to 10.1 s.
scenario: java-leader-frozen-acks-all
description: A paused leader is replaced. Java producers with acks=all wait until it resumes, and lose nothing.
duration: 27 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.05 ms}}
faults:
  - {at: 6 s, kind: broker_pause, target: leader of events-0, duration: 15 s}
objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - min(produce.stall) > 14.5 s
  - max(produce.stall) < 18 s
