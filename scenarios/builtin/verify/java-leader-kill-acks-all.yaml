# A leader is killed while Java producers use acks=all. Writes stall, but nothing is lost.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: the connections close at once, so the client keeps refreshing its metadata
# (retry.backoff.ms of 100, doubling up to 1 s) until the broker is fenced 7.0 to 10.1 s later. A
# follower that fetches from the new leader too early backs off for 1 s.
# Expected: produce.stall is up to 2 s longer than leader.failover. Nothing is lost.
scenario: java-leader-kill-acks-all
description: A leader is killed. Java producers with acks=all wait for the election and lose nothing.
duration: 24 s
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
  - {at: 6 s, kind: broker_crash, target: leader of events-0, duration: 12 s}
objectives:
  - records.lost.acked == 0
  - records.lost.expired == 0
  - records.duplicated.produced == 0
  - min(leader.failover) > 6.8 s
  - max(leader.failover) < 10.5 s
  # The fencing, a metadata refresh at most 1.2 s later, and a follower that fetches too early.
  - max(produce.stall) < 14 s
