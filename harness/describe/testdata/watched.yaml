# The Kafka cluster at kafka.example:9092, id abc, as it was on 2026-11-21 at 12:30 UTC.
# No cluster tells everything: check what is marked as a guess, and fill in what is
# marked to be filled in; then `kafkasim run` predicts what it would do.
scenario: found
description: The cluster at kafka.example:9092.
duration: 24 h          # as Prometheus was asked for
runs: 20                # the same again with other random numbers
seed: 1

cluster:
  kafka: "4.3"  # by the requests that the brokers answer; metadata.version is 30, of 4.3
  brokers: 3
  controllers: 1  # dedicated ones: 101
  hardware: container  # a guess: a profile, or a map such as {profile: m5.large-gp3, cores: 4}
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

# Kafka knows who has written, not who writes: one producer stands for all of a topic's.
producers:
  - name: events
    topic: events
    instances: 1        # a guess
    rate: {shape: trace, file: "mine.measured.csv", column: 'topic="events"'}  # 600/s on average
    record_size: 300 B  # the mean in its logs: compressed, with the overhead of batches
    compression_ratio: 1  # record_size is already compressed
    client: java        # a guess: java or franz-go
    config: {acks: all} # a guess
  # Nobody wrote to idle within 24 h.

consumers:
  - group: billing
    topics: [events]
    members: 2
    protocol: eager
    processing: {time: 2 ms, distribution: exponential}  # from 57 min in which its lag fell: 2 ms to 2 ms
    client: java  # a guess: java or franz-go
    # Its commits are 15 records behind, 12 of them in events-1.

# What breaks, and what must hold:
# faults:
#   - {at: 12 h, kind: broker_crash, target: leader of events-0, duration: 10 min}
# objectives:
#   - records.lost.acked == 0
#   - max(produce.stall) < 30 s
