# Question: How long do writes stall?
#
# Two of three brokers crash with min.insync.replicas=2. Writes are either rejected or unreadable.
#
# What happens: brokers 2 and 3 crash together, and stay in every ISR until they are fenced after 7
# to 10 s. Broker 1 then leads all partitions with the ISR {1}, which is below min.insync.replicas.
# The controller is a dedicated node. With three combined nodes, the quorum would be lost too, so
# there would be no fencing and no ISR change, and clients would see timeouts instead of errors
# (docs/kafka.md A.12).
#
# - acks=all is rejected with NOT_ENOUGH_REPLICAS. Records appended before the fencing wait for a
#   follower or for the request timeout (30 s in Java; docs/kafka.md J.7). The client retries in
#   both cases, so records are delayed but not lost.
# - acks=1 is acknowledged but unreadable, because the high watermark does not advance below
#   min.insync.replicas (KAFKA-15583). Lag in records is measured up to the high watermark, so it
#   looks normal.
#
# The outage ends when one follower has restarted, recovered its log and caught up.
#
# Look at produce.stall and produce.availability of both topics, and under_min_isr.time.
# delivery.latency{topic=views} shows the delay that produce.latency{topic=views} hides.
#
# Try:
#   --set topics.orders.config.min.insync.replicas=1
#       Writes resume after the fencing, with only one replica.
#   --set faults.1.duration="4 s"
#       One broker that returns quickly is enough.
scenario: two-brokers-lost
description: Two of three brokers crash. With min.insync.replicas=2, acks=all is rejected, and acks=1 is accepted but unreadable.
duration: 60 s
drain: 40 s
warmup: 5 s
replications: 10
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: orders
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}
  - name: views
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: orders
    topic: orders
    instances: 2
    rate: 300/s
    record_size: 1 KiB
    client: java
  - name: views
    topic: views
    instances: 2
    rate: 300/s
    record_size: 1 KiB
    client: java
    config: {acks: 1}

consumers:
  - group: readers
    topics: [orders, views]
    members: 3
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 12 s, kind: broker_crash, target: broker 2, duration: 20 s}
  - {at: 12 s, kind: broker_crash, target: broker 3, duration: 25 s}

objectives:
  - records.lost.acked{producer=orders} == 0
  # Fails: orders stalls until one of the two brokers returns.
  - max(produce.stall) < 15 s

expect:
  # Records acknowledged with acks=all are on all three brokers, and one survives.
  - records.lost.acked{producer=orders} == 0
  - records.duplicated.produced{producer=orders} == 0
  # acks=1 loses what broker 2 or 3 acknowledged in its last millisecond or two: one request of a
  # few records per instance and broker.
  - max(records.lost.acked{producer=views}) < 30
  # delivery.timeout.ms is 2 min, and a 32 MiB buffer holds 200 s of 150 records/s at 1 KiB, so
  # nothing expires.
  - records.lost.expired == 0
  - records.lost.buffer == 0
  - elections.unclean == 0
  # acks=all waits for the 20 s outage, the broker's startup and its return to the ISR.
  - min(produce.stall{topic=orders}) > 21 s
  - max(produce.stall{topic=orders}) < 34 s
  # acks=1 waits only for the fencing (at most 10.1 s) and the client's next metadata refresh.
  - min(produce.stall{topic=views}) > 6.8 s
  - max(produce.stall{topic=views}) < 12 s
  # Its records are still consumed as late as those of acks=all.
  - max(delivery.latency{topic=views}) > 21 s
