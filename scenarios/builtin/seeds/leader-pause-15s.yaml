# Question: What is lost when a broker crashes or stops responding?
#
# A leader is paused for 15 s and resumes as a zombie. With acks=1, all records of that period are
# lost.
#
# What happens: after a long GC pause, a stalled virtual machine or a stopped process, the broker is
# unresponsive, but its connections stay open. After about 8.6 s, the controller fences it and
# elects new leaders. The producers do not notice: there is no error, and their requests are still
# within the 20 s timeout. They keep buffering records for the old leader. When it resumes, it
# accepts and acknowledges the backlog, since acks=1 needs no follower. Only 0.1 to 0.7 s later
# does it learn that it is no longer the leader. It then truncates its log to match the new leader,
# and those records are lost.
#
# Rule of thumb: loss = rate of the paused leader's partitions x (pause + 0.1 to 0.7 s). This
# applies to keyed records, if the pause is longer than the broker session (9 s) and shorter than
# the client's timeout.
#
# Look at records.lost.acked and loss.bound.acked. produce.stall is the length of the pause, not
# 8.6 s.
#
# Try:
#   --set producers.playback.config.acks=all
#       Nothing is lost, and the stall is the same.
#   --set faults.0.duration="6 s"
#       This is shorter than the broker session, so nothing is lost.
#   --set producers.playback.keys=none
#       The partitioner sends most records elsewhere.
#   --set producers.playback.client=java
#       With 16 KiB batches, only part of the backlog reaches the zombie in time.
scenario: leader-pause-15s
description: A paused leader is replaced. When it resumes, it accepts 15 s of backlog with acks=1 and loses it.
duration: 60 s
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
  - {at: 20 s, kind: broker_pause, target: leader of events-0, duration: 15 s}

objectives:
  # Fails. It passes with acks=all, and in leader-pause-5s.
  - records.lost.acked == 0

expect:
  # 200/s x 15 s = 3,000, plus at most a second of records until the zombie learns of the new
  # leader, plus 230 for 4 standard deviations of the arrivals.
  - max(records.lost.acked) < 3450
  # Every run loses the records of the whole pause, because fencing takes at most 10.1 s. The bound
  # allows for 4 standard deviations of the arrivals.
  - min(records.lost.acked) > 2700
  # Nothing expires or overflows. franz-go waits 10 s + 10 s for a response, and buffers 50,000
  # records for an instance's 50/s.
  - records.lost.expired == 0
  - records.lost.buffer == 0
  # The stall lasts as long as the pause, because the clients keep waiting for the old leader.
  - max(produce.stall) < 17 s
  - min(produce.stall) > 14.5 s
