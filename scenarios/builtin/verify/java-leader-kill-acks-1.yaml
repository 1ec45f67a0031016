# A leader is killed while Java producers use acks=1.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: as in leader-kill-acks-1-500. acks=1 disables idempotence (B.3), so a batch whose response
# was never sent can be written twice.
# Expected: lost.acked of at most one batch, in a few runs. produce.stall is as long as
# leader.failover.
scenario: java-leader-kill-acks-1
description: A leader is killed, and Java producers with acks=1 lose the records that no follower had fetched.
duration: 24 s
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
  - {at: 6 s, kind: broker_crash, target: leader of events-0, duration: 12 s}
objectives:
  # At most two batches per client.
  - max(records.lost.acked) < 40
  - records.lost.expired == 0
  - min(leader.failover) > 6.8 s
  - max(leader.failover) < 10.5 s
