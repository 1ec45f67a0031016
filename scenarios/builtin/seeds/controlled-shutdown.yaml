# Question: What do shutdowns and restarts cost?
#
# A leader performs a controlled shutdown (SIGTERM), with one producer on acks=all and one on
# acks=1.
#
# What happens: the broker asks the controller for permission to shut down. In one batch of the
# metadata log, the controller moves its leaderships to other in-sync replicas and removes it from
# every ISR. The broker exits once it leads nothing. No session has to expire, whereas a crash would
# stall writes for 7 to 10 s (docs/kafka.md A.10).
#
# acks=all loses nothing. acks=1 loses tens of milliseconds of traffic, often more than in a crash.
# Each broker applies the change independently, 30 to 100 ms later. If the new leader stops
# fetching before the old one stops accepting writes, the records in between are acknowledged and
# later truncated (docs/kafka.md J.2; KAFKA-20554).
#
# Look at:
# - records.lost.acked of views and of orders.
# - leader.failover, which takes tenths of a second.
# - fencings and leaderless.time, which are 0, because no session expires and leadership moves in
#   one step.
# - under_replicated.time while the broker is down.
#
# Try:
#   --set faults.0.kind=broker_crash
#       This shows what the controlled shutdown saves.
#   --set cluster.config.controlled.shutdown.enable=false
#       SIGTERM without a controlled shutdown.
scenario: controlled-shutdown
description: A leader shuts down cleanly. acks=all pauses briefly and loses nothing, and acks=1 loses tens of milliseconds of traffic.
duration: 30 s
drain: 30 s
warmup: 5 s
replications: 12
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: orders
    partitions: 6
    replication_factor: 3
    config: {min.insync.replicas: 2}
  - name: views
    partitions: 6
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: orders
    topic: orders
    instances: 2
    rate: 200/s
    record_size: 1 KiB
    client: java
  - name: views
    topic: views
    instances: 2
    rate: 600/s
    record_size: 1 KiB
    client: java
    config: {acks: 1}

consumers:
  - group: readers
    topics: [orders, views]
    members: 2
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 12 s, kind: broker_stop, target: leader of orders-0, duration: 10 s}

objectives:
  # Fails, because views uses acks=1. It passes for orders alone.
  - records.lost.acked == 0
  - records.lost.acked{producer=orders} == 0

expect:
  # The new leader comes from the ISR, so it has every acknowledged record.
  - records.lost.acked{producer=orders} == 0
  - records.duplicated.produced{producer=orders} == 0
  # The broker leads a third of 600/s. Brokers apply the change at most 100 ms apart, and each
  # partition can lose one more batch: 200/s x 0.1 s, doubled.
  - max(records.lost.acked{producer=views}) < 60
  # One round trip to the controller, which batches writes for 25 ms
  # (controller.quorum.append.linger.ms).
  - max(leader.failover) < 1 s
  - elections.unclean == 0
  # The leader change, plus 1 s for a follower that fetches from the new leader too early
  # (replica.fetch.backoff.ms; docs/kafka.md J.3).
  - max(produce.stall) < 3 s
  - records.lost.expired == 0
