# The packets of a broker are delayed by 10, 100 and then 500 ms.
#
# Fault: the packets of broker 2 are delayed by 10, 100 and then 500 ms in each direction, for 13 s
# each.
# Kafka: a broker handles one request per connection at a time, and with acks=all each waits for up to
# two round trips of a follower.
# Expected: at 500 ms, records queue up in the producers. Nothing is lost.
scenario: delayed-broker-steps
description: The packets of a broker are delayed by 10, 100 and then 500 ms.
duration: 55 s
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
  - {at: 8 s, kind: network_delay, between: [[broker 2], [clients, broker 1, broker 3, controller 101]], delay: 10 ms, duration: 13 s}
  - {at: 23 s, kind: network_delay, between: [[broker 2], [clients, broker 1, broker 3, controller 101]], delay: 100 ms, duration: 13 s}
  - {at: 38 s, kind: network_delay, between: [[broker 2], [clients, broker 1, broker 3, controller 101]], delay: 500 ms, duration: 13 s}
objectives:
  - records.lost.acked == 0
