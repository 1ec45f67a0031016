# AWS target tracking scales a group on the records that each consumer processes.
#
# Fault: none. A consumer can process 200 records/s. The load is 200/s, and 640/s from 10 s to
# 30 s.
# AWS: two data points above the target of 120/s add as many consumers as the metric requires. Three
# points below 90 % of it remove some. Each change is followed by a 10 s cooldown. Data points
# cover 5 s here; on AWS, points and cooldowns take minutes.
# Expected: during the burst, two consumers process 200/s each regardless of the backlog, so the
# autoscaler requests four, which happens to be enough. lag.records grows for two data points, and a
# few more seconds until the new consumers have partitions. Two are removed once the backlog is
# cleared.
scenario: target-tracking-burst
description: Target tracking adds consumers during a 20 s burst, based on the records that each one processes.
duration: 60 s
drain: 20 s
warmup: 5 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

topics:
  - name: events
    partitions: 12
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1], [1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 1
    rate: {shape: steps, steps: [{at: 0 s, rate: 200/s}, {at: 10 s, rate: 640/s}, {at: 30 s, rate: 200/s}]}
    record_size: 512 B
    keys: {count: 12000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    protocol: cooperative
    processing: {time: 5 ms, distribution: fixed}
    client: franz-go
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500, auto.commit.interval.ms: 1000, max.poll.records: 50}
    client_options: {metadata_min_age: 250 ms}
    members: 2
    autoscaler:
      kind: target_tracking
      metric: records_per_second
      target: 120/s
      min: 2
      max: 4
      interval: 5 s
      point: 5 s
      high_points: 2
      low_points: 3
      scale_out_cooldown: 10 s
      scale_in_cooldown: 10 s

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # The backlog grows by 240/s for three data points, the first of which partly precedes the burst.
  # It then grows by up to 640/s while partitions move (a 3 s heartbeat and the joins).
  - max(lag.records) < 7000
