# The clients lose 30 % of their packets, and producers and consumers nearly stop.
#
# Fault: from 8 s to 48 s, the clients lose 30 % of their packets in each direction.
# Kafka: a connection carries a few packets per TCP timeout, and the timeouts grow to many seconds
# (K.4).
# Expected: most records wait until after the fault, and nothing is lost.
scenario: lossy-clients-severe
description: The clients lose 30 % of their packets, and producers and consumers nearly stop.
duration: 60 s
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
  - {at: 8 s, kind: network_loss, target: clients, loss: 30 %, duration: 40 s}
objectives:
  - records.lost.acked == 0
