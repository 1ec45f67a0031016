# The clients lose 1, 5, 10 and then 20 % of their packets.
#
# Fault: the clients lose 1, 5, 10 and then 20 % of their packets in each direction, for 13 s each.
# Kafka: replication is unaffected. Each connection of a client waits for its own TCP timeouts (K.4).
# Expected: at 20 %, some connections stall for seconds. Nothing is lost.
scenario: lossy-clients-steps
description: The clients lose 1, 5, 10 and then 20 % of their packets.
duration: 70 s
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
  - {at: 8 s, kind: network_loss, target: clients, loss: 1 %, duration: 13 s}
  - {at: 23 s, kind: network_loss, target: clients, loss: 5 %, duration: 13 s}
  - {at: 38 s, kind: network_loss, target: clients, loss: 10 %, duration: 13 s}
  - {at: 53 s, kind: network_loss, target: clients, loss: 20 %, duration: 13 s}
objectives:
  - records.lost.acked == 0
