# Measures the latency of Java clients with Kafka's defaults in a healthy cluster.
#
# Expected: produce.latency of linger.ms (5 ms) plus a round trip with acks=all. delivery.latency
# is one fetch longer. There is no rebalance.
scenario: java-healthy
description: Java clients with the defaults of Kafka 4.3 in a healthy cluster.
duration: 15 s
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
objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - rebalances == 0
