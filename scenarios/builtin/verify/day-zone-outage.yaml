# A day in 140 s, with cooperative rebalances and KEDA, which scales on lag.
#
# Fault: zone b is down for 30 s from the peak, with a broker, a controller, the producer `local`
# and a third of the consumers.
# Kafka: no connection is closed, so the other clients wait for their request timeouts. The
# partitions of the lost consumers wait for the session timeout.
# KEDA: new consumers start in the other zones, and the lost ones return with their zone.
# Expected: only the records of `local` are lost, and the group grows to its maximum.
scenario: day-zone-outage
description: A cooperative group follows a 5x curve by its lag, and a zone is lost at the peak.
duration: 140 s
drain: 30 s
warmup: 4 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 3
  racks: [a, b, c]
  hardware: container
  config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3}
topics:
  - {name: events, partitions: 12, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1], [1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2}}
producers:
  - name: playback
    topic: events
    rate: {shape: diurnal, peak: 200/s, peak_to_trough: 5, period: 140 s}
    record_size: 512 B
    keys: {count: 12000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 100, compression.type: none}
    client_options: {metadata_min_age: 250 ms}
  - name: local
    topic: events
    zones: [b]
    rate: {shape: diurnal, peak: 20/s, peak_to_trough: 5, period: 140 s}
    record_size: 512 B
    keys: {count: 12000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 100, compression.type: none}
    client_options: {metadata_min_age: 250 ms}
consumers:
  - group: readers
    topics: [events]
    protocol: cooperative
    zones: all
    startup: 2 s
    processing: {time: 10 ms, distribution: fixed}
    client: franz-go
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500, auto.commit.interval.ms: 1000, max.poll.records: 50}
    client_options: {metadata_min_age: 250 ms}
    autoscaler: {kind: keda, min: 1, max: 6, interval: 5 s, lag_threshold: 150, scale_down_stabilization_window: 20 s}
faults:
  - {at: 70 s, kind: rack_loss, target: rack b, duration: 30 s}
objectives:
  - records.lost.acked == 0
  # 30 s at 13 to 20 records/s.
  - min(records.lost.client_crash) > 350
  # A stall of 7 s or more leaves a backlog above 6 times the threshold.
  - max(consumers.members) >= 6
