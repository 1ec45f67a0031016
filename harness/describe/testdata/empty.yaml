# Snapshot of the Kafka cluster at localhost:9092 taken on 2026-11-21 at 12:30 UTC.
# Some values cannot be read from a cluster. Check each guess, delete its mark, and replace
# any placeholders. Then simulate the cluster with `kafkasim run`.
scenario: found
description: The cluster at localhost:9092.
duration: 60 s          # how long the producers write
drain: 30 s             # extra time for records that are still in flight
warmup: 10 s            # excluded from latency, lag and stall metrics
runs: 20                # each run uses different random numbers
seed: 1

cluster:
  kafka: "4.0"  # inferred from the brokers' API versions; metadata.version is 25 (Kafka 4.0)
  # Brokers are renumbered from 1, in the order of their IDs: 0.
  brokers: 1
  controllers: 0  # combined mode: the brokers are also the controllers
  hardware: container  # guess: a profile, or a map such as {profile: m5.large-gp3, cores: 4}
  features: {eligible_leader_replicas: false}
  config: {}

topics:
  # The cluster has no user topics. This one is an example.
  - {name: events, partitions: 6, replication_factor: 1}

# Kafka does not list active producers, so each topic gets one producer for all its traffic.
producers: []

consumers: []

# Uncomment to inject a fault and set objectives:
# faults:
#   - {at: 20 s, kind: broker_crash, target: random, duration: 20 s}
# objectives:
#   - records.lost.acked == 0
#   - max(produce.stall) < 30 s
