# A Kafka Streams instance is killed long after its last commit, so closed windows are replayed.
#
# Fault: SIGKILL of instance 1 of 2 at 12 s, before its first periodic commit (every 30 s).
# Kafka: the other instance restores the store, which no longer contains the closed windows. Its
# aggregation starts without a stream time, so it does not drop the replayed records as late. Each of
# them overwrites the result of its window with a count of 1.
# Expected: no record is late, and most replayed windows with more than one record are wrong.
# Deduplication corrects only the windows that are still in the store.
scenario: streams-replay-closed
description: A Kafka Streams instance is killed, and the replay overwrites the results of closed windows.
duration: 26 s
drain: 40 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 4, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 1, rate: 150/s, record_size: 256 B, sessions: {length: 5 s, every: 1 s}, config: {acks: all}}
consumers:
  - {group: history, topics: [events], members: 2, framework: streams, processing: {time: 1 ms}, windows: {size: 2 s, grace: 1 s}, config: {session.timeout.ms: 10000, auto.commit.interval.ms: 30000}}
faults:
  - {at: 12 s, kind: consumer_crash, target: member 1 of history}
objectives:
  - records.lost.acked == 0
  - records.late == 0
  # Two partitions with 38/s each for 12 s, and every repeated record in another window.
  - max(windows.wrong) < 1000
