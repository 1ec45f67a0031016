# Question: What is lost when a broker crashes or stops responding?
#
# A leader is paused for 12 s. When it resumes, it acknowledges records that it can no longer keep.
# This example is small enough to compare in a second.
#
# What happens: a long GC pause or a stalled virtual machine stops the leader of partition 0. After
# about 8.6 s, the controller elects another leader. The producers do not notice, because their
# connections stay open. When the old leader resumes, it accepts their backlog and acknowledges it,
# since acks=1 needs no follower. It then learns that it is no longer the leader, and truncates
# those records. leader-pause-15s has more detail.
#
# Look at the lost records, and at the effect and cost of acks=all.
#
# Try:
#   --set producers.playback.config.acks=all
#   --set faults.0.duration="6 s"
#       This is shorter than the broker session, so nothing is lost.
scenario: frozen-leader
description: A leader is paused for 12 s, and loses the records that it acknowledges when it resumes.
duration: 30 s
drain: 30 s
warmup: 2 s
replications: 12
seed: 1

cluster:
  brokers: 3
  controllers: 1
  racks: 3

topics:
  - name: events
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 3
    rate: 150/s
    record_size: 1 KiB
    keys: {count: 10000, skew: 0}   # uniform keys: 50/s per partition
    client: franz-go
    config: {acks: 1, linger.ms: 5}

consumers:
  - group: viewing-history
    topics: [events]
    members: 3
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 8 s, kind: broker_pause, target: leader of events-0, duration: 12 s}

objectives:
  # Fails. It passes with acks=all.
  - records.lost.acked == 0

expect:
  # 50/s x 12 s = 600, plus at most a second of records until the old leader learns of the new one,
  # plus 102 for 4 standard deviations of the arrivals.
  - max(records.lost.acked) < 752
  # Every run loses the records of the whole pause, because fencing takes at most 10.1 s. The bound
  # allows for 4 standard deviations of the arrivals.
  - min(records.lost.acked) > 502
  # The stall lasts as long as the pause, because the clients keep waiting for the old leader.
  - max(produce.stall) < 14 s
  - min(produce.stall) > 11.5 s
