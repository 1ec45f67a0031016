# Snapshot of the Kafka cluster at kafka.example:9092, id abc, taken on 2026-11-21 at 12:30 UTC.
# Some values cannot be read from a cluster. Check each guess, delete its mark, and replace
# any placeholders. Then simulate the cluster with `kafkasim run`.
scenario: found
description: The cluster at kafka.example:9092.
duration: 24 h          # the period queried from Prometheus
runs: 20                # each run uses different random numbers
seed: 1

cluster:
  kafka: "4.3"  # inferred from the brokers' API versions; metadata.version is 30 (Kafka 4.3)
  brokers: 3
  controllers: 1  # dedicated controllers: 101
  hardware: container  # guess: a profile, or a map such as {profile: m5.large-gp3, cores: 4}
  features: {eligible_leader_replicas: true}
  config: {}

topics:
  - name: events
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
  - name: idle
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]

# Kafka does not list active producers, so each topic gets one producer for all its traffic.
producers:
  - name: events
    topic: events
    instances: 1        # guess: Kafka does not list producers
    rate: {shape: trace, file: "mine.measured.csv", column: 'topic="events"'}  # 600/s on average
    record_size: 300 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  # No records were written to idle within 24 h.

consumers:
  - group: billing
    topics: [events]
    members: 2
    protocol: eager
    processing: {time: 2 ms, distribution: exponential}  # estimated from 57 min of falling lag: 2 ms to 2 ms
    client: java  # guess: Kafka does not show the library
    # Its lag is 15 records, 12 of them in events-1.

# Uncomment to inject a fault and set objectives:
# faults:
#   - {at: 12 h, kind: broker_crash, target: leader of events-0, duration: 10 min}
# objectives:
#   - records.lost.acked == 0
#   - max(produce.stall) < 30 s
