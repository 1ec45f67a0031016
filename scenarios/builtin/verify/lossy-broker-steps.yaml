# A broker loses 1, 5 and then 10 % of its packets.
#
# Fault: broker 2 loses 1, 5 and then 10 % of its packets in each direction, for 17 s each.
# Kafka: a lost request or response waits about 0.2 s for TCP's retransmission (K.4), and so does
# every write that needs its replica.
# Expected: latency rises to a few hundred milliseconds, and nothing is lost.
scenario: lossy-broker-steps
description: A broker loses 1, 5 and then 10 % of its packets.
duration: 65 s
drain: 60 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3}
topics:
  - name: events
    partitions: 6
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
    config: {min.insync.replicas: 2}
producers:
  - {name: app, topic: events, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 5000}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 2, processing: {time: 0.5 ms}}
faults:
  - {at: 8 s, kind: network_loss, target: broker 2, loss: 1 %, duration: 17 s}
  - {at: 27 s, kind: network_loss, target: broker 2, loss: 5 %, duration: 17 s}
  - {at: 46 s, kind: network_loss, target: broker 2, loss: 10 %, duration: 17 s}
objectives:
  - records.lost.acked == 0
