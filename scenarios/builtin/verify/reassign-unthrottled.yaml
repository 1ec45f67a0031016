# The replicas of broker 1 move to broker 3 without a throttle.
#
# Fault: none. After 20 s at 2 MB/s, the four partitions are reassigned.
# Kafka: broker 3 fetches 1 MiB per partition per request, one request at a time. If it fetches
# before a leader knows of the reassignment, it backs off for 1 s (A.14).
# Expected: reassign.time of a second or two. Nothing is under-replicated or lost.
scenario: reassign-unthrottled
description: Partitions are reassigned as fast as the brokers can copy them.
duration: 30 s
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
  - {at: 20 s, kind: reassign, topics: [events], to: [2, 3]}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  - under_replicated.time == 0
  # 40 MB at 100 MB/s or more, plus one backoff.
  - max(reassign.time) < 3 s
