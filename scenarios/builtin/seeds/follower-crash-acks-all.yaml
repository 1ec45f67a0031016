# Question: How long do writes stall?
#
# A broker that leads no partitions crashes, and all writes stall.
#
# What happens: acks=all waits for the whole ISR, not just for min.insync.replicas. A crashed
# follower stays in the ISR until the controller fences it, 7.0 to 10.1 s later. Until then, the
# high watermark of its partitions does not advance. Producers get neither an acknowledgement nor an
# error. Consumers read only up to the high watermark, so they stall too, even with acks=1.
#
# Look at produce.stall. It is as long as leader.failover in leader-crash-acks-all, although no
# election is needed (elections.clean{topic=events} is 0). Producers need no metadata refresh, so
# the stall ends with the fencing.
#
# Try:
#   --set producers.orders.config.acks=1
#       Writes do not stall, but consumers still do.
#   --set cluster.config.broker.session.timeout.ms=3000
#   --set faults.0.kind=broker_stop
#       A controlled shutdown stalls writes for only milliseconds.
#   --set faults.0.duration=100ms
#       The broker restarts before its session expires (docs/kafka.md J.12).
scenario: follower-crash-acks-all
description: A follower crashes, and writes with acks=all stall until it is fenced.
duration: 40 s
drain: 30 s
warmup: 5 s
replications: 30
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: events
    partitions: 4
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 1, 3], [1, 3, 2], [2, 3, 1]]  # broker 3 leads no partition
    config: {min.insync.replicas: 2}

producers:
  - name: orders
    topic: events
    instances: 2
    rate: 400/s
    record_size: 1 KiB
    client: java

consumers:
  - group: billing
    topics: [events]
    members: 2
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 15 s, kind: broker_crash, target: broker 3, duration: 15 s}

objectives:
  - records.lost.acked == 0
  # No write stalls for 30 s.
  - max(produce.stall) < 30 s

expect:
  # All leaders stay up, so nothing is lost or written twice.
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.clean{topic=events} == 0
  # The 32 MiB buffer is 40 times an instance's traffic during the stall, which ends before
  # request.timeout.ms (30 s).
  - records.lost.buffer == 0
  - records.lost.expired == 0
  # The stall lasts until the fencing, 9 s - U(0, 2 s) + U(0, 1.125 s) after the crash, plus
  # metadata propagation. That is at least 7 s.
  - min(produce.stall) > 6.8 s
  # It is at most 10.1 s plus a few tens of milliseconds.
  - max(produce.stall) < 10.5 s
