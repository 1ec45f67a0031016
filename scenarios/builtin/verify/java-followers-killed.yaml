# Both followers are killed while Java producers use acks=all.
#
# Fault: SIGKILL of brokers 2 and 3, the followers of both partitions. They restart after
# 12 s.
# Kafka: as in two-brokers-killed-acks-all. After 7.0 to 10.1 s, the ISR is {1}, below
# min.insync.replicas=2. Requests in flight keep waiting (request.timeout.ms is 30 s), and new
# ones fail with NOT_ENOUGH_REPLICAS and are retried.
# Expected: produce.stall of 12 s, plus the time to start and rejoin the ISR. There is no loss
# and no duplicate.
scenario: java-followers-killed
description: Two of three brokers are killed. Java producers with acks=all wait until one returns, and lose nothing.
duration: 28 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 3, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.05 ms}}
faults:
  - {at: 6 s, kind: broker_crash, target: broker 2, duration: 12 s}
  - {at: 6 s, kind: broker_crash, target: broker 3, duration: 12 s}
objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - records.lost.expired == 0
  - elections.clean{topic=events} == 0
  # 12 s of downtime and at least 0.5 s to start. One acknowledgement can occur in between, when a
  # follower leaves the ISR at most 10.1 s after the kill.
  - min(produce.stall) > 6.2 s
  - median(produce.stall) > 12.5 s
  # Add the startup, the registration and rejoining the ISR.
  - max(produce.stall) < 24 s
