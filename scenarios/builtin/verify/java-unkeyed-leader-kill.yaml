# A leader is killed while Java producers write records without keys.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: the producer sticks to a partition for batch.size bytes, and weights partitions by their
# queue length (BuiltInPartitioner). It skips a partition once it knows that it has no leader. Until
# then, records queue up for it.
# Expected: far fewer records wait for the election than in java-leader-kill-acks-all.
scenario: java-unkeyed-leader-kill
description: A leader is killed, and records without a key go to the other partitions.
duration: 24 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 200/s, record_size: 512 B, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.05 ms}}
faults:
  - {at: 6 s, kind: broker_crash, target: leader of events-0, duration: 12 s}
objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
