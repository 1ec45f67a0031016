# A leader performs a controlled shutdown while Java producers use acks=all.
#
# Fault: SIGTERM for the leader of events-0, which restarts after 6 s.
# Kafka: the controller moves its leaderships before it exits. It returns NOT_LEADER_OR_FOLLOWER
# with the new leader's ID, and the client switches after its backoff.
# Expected: a stall of well under a second, or 1 s in runs where a follower fetches too early.
# There is no loss and no duplicate.
scenario: java-leader-stopped-acks-all
description: A leader shuts down, and Java producers with acks=all pause for less than a second.
duration: 18 s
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
  - {at: 6 s, kind: broker_stop, target: leader of events-0, duration: 6 s}
objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  - max(produce.stall) < 3 s
  - max(leader.failover) < 1 s
