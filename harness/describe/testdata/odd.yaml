# Snapshot of the Kafka cluster at 10.0.0.1:9092 taken on 2026-11-21 at 12:30 UTC.
# Some values cannot be read from a cluster. Check each guess, delete its mark, and replace
# any placeholders. Then simulate the cluster with `kafkasim run`.
# Could not read the controllers: CLUSTER_AUTHORIZATION_FAILED: no way.
scenario: found
description: The cluster at 10.0.0.1:9092.
duration: 60 s          # how long the producers write
drain: 30 s             # extra time for records that are still in flight
warmup: 10 s            # excluded from latency, lag and stall metrics
runs: 20                # each run uses different random numbers
seed: 1

cluster:
  kafka: "4.4"  # inferred from the brokers' API versions, at least v4.4; metadata.version is 31 (Kafka 4.4 or later)
  # Brokers are renumbered from 1, in the order of their IDs: 7, 12, 1001, 2000.
  # Broker 4 (id 2000) has replicas but was offline.
  brokers:
    - {rack: zone_a}
    - {}  # without a rack
    - {rack: b}
    - {}  # without a rack
  controllers: 1  # guess: the number of dedicated controllers, or 0 for combined mode
  hardware: container  # guess: a profile, or a map such as {profile: m5.large-gp3, cores: 4}
  # features: {eligible_leader_replicas: true}  # unknown; enabled in clusters created with 4.1 or later
  config:
    # not modelled: background.threads = 3
    log.cleaner.threads: 3
    min.insync.replicas: 2
    num.replica.fetchers: 4  # broker 3 has 8
    offsets.topic.num.partitions: 5  # read from __consumer_offsets
    offsets.topic.replication.factor: 1  # read from __consumer_offsets
  # Omitted: 3 settings for addresses, directories, roles and security.

topics:
  - name: "1.of-many"
    partitions: 12
    replication_factor: 3
    assignment: [[3, 2, 1], [2, 1, 3], [1, 3, 2], [3, 2, 1], [2, 1, 3], [1, 3, 2], [3, 2, 1], [2, 1, 3],
      [1, 3, 2], [3, 2, 1], [2, 1, 3], [1, 3, 2]]
    config: {cleanup.policy: compact, delete.retention.ms: 1, min.insync.replicas: 1, retention.ms: -1}
  - name: moving
    partitions: 4
    replication_factor: 2
    # Partitions have 2 or more replicas, as during a reassignment, so the assignment is omitted.
  - name: on-a-dead-one
    partitions: 1
    replication_factor: 1
    assignment: [[4]]

# Kafka does not list active producers, so each topic gets one producer for all its traffic.
producers:
  - name: "1.of-many"
    topic: "1.of-many"
    instances: 1        # guess: Kafka does not list producers
    rate: fill-in       # records per second
    record_size: 300 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  - name: moving
    topic: moving
    instances: 1        # guess: Kafka does not list producers
    rate: fill-in       # records per second
    record_size: 300 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  - name: on-a-dead-one
    topic: on-a-dead-one
    instances: 1        # guess: Kafka does not list producers
    rate: fill-in       # records per second
    record_size: 300 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings

consumers:
  # The group's original name is "a b".
  - group: a_b
    topics: ["1.of-many"]
    members: 1
    protocol: eager  # its assignor is "roundrobin"
    processing: {time: 0.5 ms, distribution: exponential}  # guess: processing time per record
    client: franz-go  # inferred from the client ID
    config: {group.instance.id: given}  # static membership
    # The group was not stable. Its state was PreparingRebalance.
  # The group's original name is "a_b".
  - group: a_b-2
    topics: ["1.of-many", moving]
    members: 1
    protocol: consumer  # KIP-848
    processing: {time: 0.5 ms, distribution: exponential}  # guess: processing time per record
    client: java  # guess: Kafka does not show the library
  # Group "left long ago" has no members, and has read moving; its lag is 77 records.
  # Group "elsewhere" reads none of these topics.

# Uncomment to inject a fault and set objectives:
# faults:
#   - {at: 20 s, kind: broker_crash, target: leader of 1.of-many-0, duration: 20 s}
# objectives:
#   - records.lost.acked == 0
#   - max(produce.stall) < 30 s
