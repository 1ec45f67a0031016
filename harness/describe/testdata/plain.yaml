# The Kafka cluster at kafka.example:9092, id abc, as it was on 2026-11-21 at 12:30 UTC.
# No cluster tells everything: check what is marked as a guess, and fill in what is
# marked to be filled in; then `kafkasim run` predicts what it would do.
scenario: found
description: The cluster at kafka.example:9092.
duration: 60 s          # how long the producers write
drain: 30 s             # how long to wait afterwards for what is under way
warmup: 10 s            # left out of latency, lag and stall figures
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

# Kafka knows who has written, not who writes: one producer stands for all of a topic's.
producers:
  - name: events
    topic: events
    instances: 1        # a guess
    rate: 3000/s         # 30000 records in 10s
    record_size: 300 B  # the mean in its logs: compressed, with the overhead of batches
    compression_ratio: 1  # record_size is already compressed
    client: java        # a guess: java or franz-go
    config: {acks: all} # a guess

consumers:
  - group: billing
    topics: [events]
    members: 2
    protocol: eager
    processing: {time: 0.5 ms, distribution: exponential}  # a guess: the application's work on a record
    client: java  # a guess: java or franz-go
    # Its commits are 15 records behind, 12 of them in events-1.

# What breaks, and what must hold:
# faults:
#   - {at: 20 s, kind: broker_crash, target: leader of events-0, duration: 20 s}
# objectives:
#   - records.lost.acked == 0
#   - max(produce.stall) < 30 s
