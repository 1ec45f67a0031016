# A day in 3 min, with Java clients, eager rebalances and an autoscaler on throughput.
#
# Fault: broker 1 is killed at the peak, for 30 s.
# Kafka: its partitions have no leader, and the high watermarks of the others stall, until it is fenced.
# Autoscaler: it targets 60 records/s per consumer, and a consumer can process 100. Throughput falls
# during the stall, and exceeds the traffic while the group catches up.
# Expected: the group grows from 1 to 4 consumers and shrinks again. Lag peaks after the crash.
# In rare simulated runs, a consumer is removed while the coordinator is down, and cannot leave the group. Its
# partitions then wait for the session timeout of 45 s, and so does the whole group at its next rebalance.
scenario: day-crash-at-peak
description: An eager group follows a 5x curve by its throughput, and a broker is killed at the peak.
duration: 180 s
drain: 20 s
warmup: 4 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3}
topics:
  - {name: events, partitions: 12, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1], [1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2}}
producers:
  - name: playback
    topic: events
    rate: {shape: diurnal, peak: 225/s, peak_to_trough: 5, period: 180 s}
    record_size: 512 B
    keys: {count: 12000, skew: 0}
    config: {acks: 1, linger.ms: 100}
consumers:
  - group: readers
    topics: [events]
    protocol: eager
    members: 1
    startup: 6 s
    processing: {time: 10 ms, distribution: fixed}
    config: {max.poll.records: 50}
    autoscaler:
      kind: target_tracking
      metric: records_per_second
      target: 60/s
      min: 1
      max: 4
      interval: 5 s
      point: 5 s
      high_points: 2
      low_points: 4
      scale_out_cooldown: 10 s
      scale_in_cooldown: 10 s
faults:
  - {at: 90 s, kind: broker_crash, target: broker 1, duration: 30 s}
objectives:
  - records.lost.skipped == 0
  # 225/s divided by the target.
  - max(consumers.members) >= 4
  # Records wait until the broker is fenced. The peak stays below 25 s only if every consumer can leave the group.
  - max(lag.time) > 7 s
  # The group keeps up for most of the day.
  - p50(lag.time) < 1 s
