# A leader is cut off from its cluster, but not from its Java producers, which use acks=all.
#
# Fault: from 6 s to 21 s, packets are dropped between broker 1 and the other brokers and the
# controller.
# Kafka: the old leader cannot commit without its followers, so it does not respond. Its clients
# wait for up to request.timeout.ms (30 s), although new leaders are elected after 7.0 to 10.1 s.
# It returns NOT_LEADER_OR_FOLLOWER 0.8 to 5 s after the network heals.
# Expected: produce.stall lasts as long as the fault, and 12 s longer in some runs. The old leader
# is unfenced and holds back the high watermark until TCP's next retransmission reconnects its
# fetchers (as in follower-isolated-20s). There is no loss and no duplicate.
scenario: java-leader-cut-off-acks-all
description: A leader is cut off from the cluster but not from its Java producers. acks=all stalls until the network heals.
duration: 29 s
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
  - {at: 6 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 15 s}
objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - records.lost.expired == 0
  - min(produce.stall) > 14.5 s
