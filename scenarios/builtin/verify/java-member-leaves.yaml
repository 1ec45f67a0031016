# A Java consumer shuts down cleanly.
#
# Fault: consumer 3 of 3 is closed at 6 s and does not return.
# Kafka: it commits and leaves the group. The others find out with their next heartbeat (3 s) and
# take over its partitions.
# Expected: rebalance.pause of up to about one heartbeat interval, and no duplicates.
scenario: java-member-leaves
description: A Java consumer leaves cleanly, and the others take over with their next heartbeat.
duration: 16 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 3, processing: {time: 1 ms}, config: {session.timeout.ms: 10000}}
faults:
  - {at: 6 s, kind: consumer_stop, target: member 3 of readers}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - records.duplicated.consumed == 0
  - max(rebalance.pause) < 4.5 s
