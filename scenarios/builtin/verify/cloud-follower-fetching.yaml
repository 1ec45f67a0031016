# Fetching from a follower saves cross-zone traffic, and adds latency on a quiet partition.
#
# The leader is in zone a, both groups are in b, and the producer is in c. Only `nearby` sets
# client.rack.
# Kafka: a follower serves records up to its own high watermark, which it learns from its next fetch
# response. That response waits for the next record, or for replica.fetch.wait.max.ms.
# Expected: only `distant` causes cross-zone traffic, and `nearby` gets each record one arrival later.
scenario: cloud-follower-fetching
description: A group that fetches from a follower causes no cross-zone traffic, but gets its records later.
duration: 15 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  racks: [a, b, c]
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, zones: [c], rate: 10/s, arrivals: even, record_size: 10 KB, config: {acks: all}}
consumers:
  - {group: nearby, topics: [events], members: 1, processing: {time: 0.05 ms}, config: {client.rack: b}}
  - {group: distant, topics: [events], members: 1, zones: [b], processing: {time: 0.05 ms}}
objectives:
  # Each group reads 100 KB/s.
  - network.cross_zone{traffic=consumers} < 120 KB/s
  # Records arrive every 100 ms.
  - p50(delivery.latency{group=nearby}) > 100 ms
  - p50(delivery.latency{group=distant}) < 100 ms
