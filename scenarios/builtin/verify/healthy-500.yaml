# Compares the latency of acks=1 and acks=all in a healthy cluster at 500 records/s.
#
# Kafka: a record waits up to linger.ms (5 ms) in its batch. acks=1 is acknowledged after the
# leader appends it. acks=all also waits until both followers have fetched past it, which adds about
# 1.5 round trips, two appends and a few thread wake-ups. Consumers wait for the high watermark in
# both cases, so their latency is the same.
# Expected: compare produce.latency{producer=one} with {producer=all}, and see delivery.latency.
# Nothing is lost, late or reordered.
scenario: healthy-500
description: Compares the latency of acks=1 and acks=all in a healthy cluster at 500 records/s.
duration: 30 s
drain: 30 s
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
  - name: ones
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}
  - name: alls
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: one
    topic: ones
    instances: 2
    rate: 250/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: 1, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}
  - name: all
    topic: alls
    instances: 2
    rate: 250/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [ones, alls]
    members: 1
    protocol: cooperative
    processing: {time: 0.02 ms, distribution: fixed}
    client: franz-go
    config: {fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

objectives:
  - records.lost.acked == 0
  - records.in_flight_at_end == 0
  - records.duplicated.produced == 0
  - records.duplicated.consumed == 0
  - records.out_of_order == 0
  - fencings == 0
  - isr.shrinks == 0
  - rebalances == 0
  # linger.ms, plus a few round trips and thread wake-ups of well under a millisecond each.
  - p99(produce.latency{producer=one}) < 50 ms
  - p99(produce.latency{producer=all}) < 100 ms
  - p99(delivery.latency) < 150 ms
