# An instance of a Kafka Streams application with session windows is killed.
#
# Fault: SIGKILL of instance 1 of 2, which does not return.
# Kafka: after session.timeout.ms (10 s), a rebalance moves its tasks to the other instance, which
# restores their state from the changelog. That state already contains the records since the last
# commit (every 5 s), so they are counted twice.
# Expected: windows.wrong is the number of sessions with a repeated record, and no record is late.
# Both instances have two tasks. With an odd number, random process IDs would decide which has more.
# Try: --set consumers.history.deduplicate=true
scenario: streams-member-killed
description: A Kafka Streams instance is killed, and the records since its last commit are counted twice.
duration: 26 s
drain: 40 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 4, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 150/s, record_size: 256 B, sessions: {length: 5 s, every: 1 s}, config: {acks: all}}
consumers:
  - {group: history, topics: [events], members: 2, framework: streams, processing: {time: 1 ms}, windows: {session: 6 s, grace: 1 s}, config: {session.timeout.ms: 10000, auto.commit.interval.ms: 5000}}
faults:
  - {at: 8 s, kind: consumer_crash, target: member 1 of history}
objectives:
  - records.lost.acked == 0
  - records.late == 0
  # Two partitions with 38/s each for at most 5 s, and every repeated record in another session.
  - max(windows.wrong) < 450
