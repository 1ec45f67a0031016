# Question: How long do writes stall?
#
# A leader is paused for 5 s, which is shorter than its session. Clients wait, and nothing is lost.
#
# What happens: a GC pause, a stalled virtual machine or a stopped process interrupts the broker.
# The controller fences a broker after broker.session.timeout.ms (9 s) without a heartbeat.
# Heartbeats are 2 s apart, so a pause shorter than 7 s is never detected (docs/kafka.md A.8).
# There is no election and no error. Connections stay open, and everything resumes in order.
#
# The producers and consumers of the broker's partitions wait, whatever the acks. So do the
# consumers of partitions that it only follows, because the high watermark is the lowest log end
# offset in the ISR, which still includes the paused broker (A.4).
#
# Look at produce.stall and lag.time, which equal the pause, and fencings, which is 0. Use `kafkasim
# compare` with leader-pause-15s to see the effect of 10 s more.
#
# Try:
#   --set faults.0.duration="8 s"
#       The broker is fenced in some runs.
#   --set cluster.config.broker.session.timeout.ms=4000
#       With a short session, this pause creates a zombie leader, and acks=1 loses records.
#   --set producers.playback.config.acks=all
#       Every partition stalls.
scenario: leader-pause-5s
description: A leader is paused for less than its session timeout. Clients wait, and nothing is lost.
duration: 35 s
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
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 4
    rate: 600/s
    record_size: 1 KiB
    keys: {count: 10000, skew: 0}   # uniform keys: 200/s per partition
    client: franz-go
    config: {acks: 1, linger.ms: 5}

consumers:
  - group: viewing-history
    topics: [events]
    members: 3
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 20 s, kind: broker_pause, target: leader of events-0, duration: 5 s}

objectives:
  - records.lost.acked == 0

expect:
  # The 5 s pause plus 2 s since the last heartbeat is less than the 9 s session.
  - fencings == 0
  - elections.clean{topic=events} == 0
  # A follower is removed from the ISR only after 30 s (replica.lag.time.max.ms).
  - isr.shrinks == 0
  # Nothing is lost, expired or duplicated.
  - records.lost.acked == 0
  - records.lost.buffer == 0
  - records.lost.expired == 0
  # The stall equals the pause. At 200/s, there is no gap of half a second at either end.
  - min(produce.stall) > 4.5 s
  - max(produce.stall) < 6 s
  # The oldest waiting record dates from the start of the pause. The backlog of 5 s x 200/s takes
  # half a second at 0.5 ms per record.
  - max(lag.time) < 7 s
