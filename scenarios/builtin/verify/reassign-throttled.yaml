# The replicas of broker 1 move to broker 3, which is throttled to 6 MB/s.
#
# Fault: none. After 20 s at 2 MB/s, the four partitions are reassigned with a throttle.
# Kafka: broker 3 omits them from its fetches while its rate over the last 11 s exceeds 6 MB/s
# (A.14). New records count too, so it gains 4 MB/s. A partition is done when its new replica is in
# sync. If broker 1 was its leader, another broker then takes over.
# Expected: reassign.time of about 40 MB / 4 MB/s. Nothing is under-replicated or lost.
scenario: reassign-throttled
description: Partitions are reassigned under a throttle, a third of which is used by new records.
duration: 40 s
drain: 30 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

topics:
  - name: events
    partitions: 4
    replication_factor: 2
    assignment: [[1, 2], [2, 1], [1, 2], [2, 1]]

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 250/s
    record_size: 8 KB
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 0.05 ms, distribution: fixed}
    client: franz-go
    config: {fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 20 s, kind: reassign, topics: [events], to: [2, 3], throttle: 6 MB/s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  - under_replicated.time == 0
  # 10 s, minus the one second of quota and one response that pass at the start, or plus a backoff
  # of 1 s.
  - min(reassign.time) > 6 s
  - max(reassign.time) < 14 s
