# A leader is cut off from its cluster, but not from its Java producers, which use acks=1.
#
# Fault: from 6 s to 21 s, packets are dropped between broker 1 and the other brokers and the
# controller.
# Kafka: as in zombie-leader-acks-1. New leaders are elected after 7.0 to 10.1 s. The old leader
# keeps acknowledging until it learns of them, 0.8 to 5 s after the network heals.
# Expected: lost.acked = 67/s x (15 s + 0.8 to 5 s). There is no stall, because the clients notice
# nothing.
scenario: java-leader-cut-off-acks-1
description: A leader is cut off from the cluster but not from its Java producers, and loses what it acknowledges with acks=1.
duration: 29 s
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
  - {at: 6 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 15 s}
objectives:
  - records.in_flight_at_end == 0
  # 67/s for the duration of the fault, minus 4 standard deviations of the arrivals.
  - min(records.lost.acked) > 870
  # Add the 5 s between two connection attempts, and 4 standard deviations.
  - max(records.lost.acked) < 1500
  - records.lost.expired == 0
  - elections.unclean == 0
