# The Kafka cluster at 10.0.0.1:9092 as it was on 2026-11-21 at 12:30 UTC.
# No cluster tells everything: check what is marked as a guess, and fill in what is
# marked to be filled in; then `kafkasim run` predicts what it would do.
# Unknown: the controllers: CLUSTER_AUTHORIZATION_FAILED: no way.
scenario: found
description: The cluster at 10.0.0.1:9092.
duration: 60 s          # how long the producers write
drain: 30 s             # how long to wait afterwards for what is under way
warmup: 10 s            # left out of latency, lag and stall figures
runs: 20                # the same again with other random numbers
seed: 1

cluster:
  kafka: "4.3"  # the cluster runs 4.4, which is not modelled: the nearest that is; metadata.version is 31, of 4.4 or later
  # Brokers are numbered from 1 here, in the order of their ids: 7, 12, 1001, 2000.
  # Broker 4 (id 2000) has replicas and was not there.
  brokers:
    - {rack: zone_a}
    - {}  # without a rack
    - {rack: b}
    - {}  # without a rack
  controllers: 1  # a guess: dedicated ones, or 0 if brokers are the controllers
  hardware: container  # a guess: a profile, or a map such as {profile: m5.large-gp3, cores: 4}
  # features: {eligible_leader_replicas: true}  # unknown; on in clusters that began with 4.1 or later
  config:
    # not modelled: log.cleaner.threads = 3
    min.insync.replicas: 2
    num.replica.fetchers: 4  # broker 3 has 8
    offsets.topic.num.partitions: 5  # as __consumer_offsets has it
    offsets.topic.replication.factor: 1  # as __consumer_offsets has it
  # Left out: 3 settings of addresses, directories, roles and security.

topics:
  - name: "1.of-many"
    partitions: 12
    replication_factor: 3
    assignment: [[3, 2, 1], [2, 1, 3], [1, 3, 2], [3, 2, 1], [2, 1, 3], [1, 3, 2], [3, 2, 1], [2, 1, 3],
      [1, 3, 2], [3, 2, 1], [2, 1, 3], [1, 3, 2]]
    config: {min.insync.replicas: 1, retention.ms: -1}
    # not modelled: cleanup.policy = compact
  - name: moving
    partitions: 4
    replication_factor: 2
    # Its partitions have from 2 replicas up, as while they are moved: where they are is left out.
  - name: on-a-dead-one
    partitions: 1
    replication_factor: 1
    assignment: [[4]]

# Kafka knows who has written, not who writes: one producer stands for all of a topic's.
producers:
  - name: "1.of-many"
    topic: "1.of-many"
    instances: 1        # a guess
    rate: fill-in       # records a second
    record_size: 300 B  # the mean in its logs: compressed, with the overhead of batches
    compression_ratio: 1  # record_size is already compressed
    client: java        # a guess: java or franz-go
    config: {acks: all} # a guess
  - name: moving
    topic: moving
    instances: 1        # a guess
    rate: fill-in       # records a second
    record_size: 300 B  # the mean in its logs: compressed, with the overhead of batches
    compression_ratio: 1  # record_size is already compressed
    client: java        # a guess: java or franz-go
    config: {acks: all} # a guess
  - name: on-a-dead-one
    topic: on-a-dead-one
    instances: 1        # a guess
    rate: fill-in       # records a second
    record_size: 300 B  # the mean in its logs: compressed, with the overhead of batches
    compression_ratio: 1  # record_size is already compressed
    client: java        # a guess: java or franz-go
    config: {acks: all} # a guess

consumers:
  # The group is called "a b" there.
  - group: a_b
    topics: ["1.of-many"]
    members: 1
    protocol: eager  # its assignor is "roundrobin"
    processing: {time: 0.5 ms, distribution: exponential}  # a guess: the application's work on a record
    client: franz-go  # by its client id
    config: {group.instance.id: given}  # its members are static
    # It was not stable: PreparingRebalance.
  # The group is called "a_b" there.
  - group: a_b-2
    topics: ["1.of-many", moving]
    members: 1
    protocol: consumer  # KIP-848
    processing: {time: 0.5 ms, distribution: exponential}  # a guess: the application's work on a record
    client: java  # a guess: java or franz-go
  # Group "left long ago" has no members, and has read moving; its commits are 77 records behind.
  # Group "elsewhere" reads no topic of these.

# What breaks, and what must hold:
# faults:
#   - {at: 20 s, kind: broker_crash, target: leader of 1.of-many-0, duration: 20 s}
# objectives:
#   - records.lost.acked == 0
#   - max(produce.stall) < 30 s
