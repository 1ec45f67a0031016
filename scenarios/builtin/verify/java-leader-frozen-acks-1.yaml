# A leader is paused for 15 s, and Java producers with acks=1 lose the records of that period.
#
# Fault: SIGSTOP of the leader of events-0, and SIGCONT 15 s later.
# Kafka: it is fenced and replaced after 7.0 to 10.1 s. Its clients do not notice, because
# connections stay open and request.timeout.ms is 30 s. When it resumes, it acknowledges the
# backlog, and truncates it 0.1 to 0.7 s later.
# Expected: lost.acked = 67/s x (15 s + 0.1 to 0.7 s).
scenario: java-leader-frozen-acks-1
description: A paused leader is replaced. When it resumes, it accepts 15 s of backlog from Java producers with acks=1 and loses it.
duration: 27 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.05 ms}}
faults:
  - {at: 6 s, kind: broker_pause, target: leader of events-0, duration: 15 s}
objectives:
  # 67/s x 15 s = 1,000, minus 4 standard deviations of the arrivals.
  - min(records.lost.acked) > 870
  # Add at most a second of records until the zombie learns of the new leader.
  - max(records.lost.acked) < 1200
