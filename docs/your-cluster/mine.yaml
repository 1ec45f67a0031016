# Snapshot of the Kafka cluster at kafka1:9093, id Zg1iImslHifgu_HfsADn8w, taken on 2026-12-22 at 21:56 UTC.
# Some values cannot be read from a cluster. Check each guess, delete its mark, and replace
# any placeholders. Then simulate the cluster with `kafkasim run`.
scenario: found
description: The cluster at kafka1:9093.
duration: 24 h          # a rate may be a curve: {shape: diurnal, peak: 1k/s, peak_to_trough: 5}
warmup: 10 s            # excluded from latency, lag and stall metrics
runs: 8                 # each run uses different random numbers
seed: 1

cluster:
  kafka: "4.3"  # inferred from the brokers' API versions; metadata.version is 30 (Kafka 4.3)
  brokers:
    - {rack: "1"}
    - {rack: "2"}
    - {rack: "3"}
  controllers: 1  # dedicated controllers: 101
  hardware: container  # guess: a profile, or a map such as {profile: m5.large-gp3, cores: 4}
  features: {eligible_leader_replicas: true}
  config:
    # not modelled: auto.create.topics.enable = false
    broker.heartbeat.interval.ms: 500
    broker.session.timeout.ms: 3000
    min.insync.replicas: 1
    offsets.topic.num.partitions: 3
    # not modelled: share.coordinator.state.topic.min.isr = 2
    # not modelled: share.coordinator.state.topic.replication.factor = 3
    # not modelled: transaction.state.log.min.isr = 2
    transaction.state.log.replication.factor: 3
  # Omitted: 24 settings for addresses, directories, roles and security.

topics:
  - name: audit
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}
  - name: clicks
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}
  - name: invoices
    partitions: 3
    replication_factor: 3
    assignment: [[3, 1, 2], [1, 2, 3], [2, 3, 1]]
    config: {min.insync.replicas: 2}
  - name: orders
    partitions: 3
    replication_factor: 3
    assignment: [[3, 1, 2], [1, 2, 3], [2, 3, 1]]
    config: {min.insync.replicas: 2}
  - name: parcels
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}
  - name: payments
    partitions: 3
    replication_factor: 3
    assignment: [[2, 3, 1], [3, 1, 2], [1, 2, 3]]
    config: {min.insync.replicas: 2}

# Kafka does not list active producers, so each topic gets one producer for all its traffic.
producers:
  - name: audit
    topic: audit
    instances: 1        # guess: Kafka does not list producers
    rate: 57.9/s         # 597 records in 10.314s
    record_size: 51 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  - name: clicks
    topic: clicks
    instances: 1        # guess: Kafka does not list producers
    rate: 57.2/s         # 590 records in 10.314s
    record_size: 50 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  - name: invoices
    topic: invoices
    instances: 1        # guess: Kafka does not list producers
    rate: 57.8/s         # 596 records in 10.314s
    record_size: 51 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  - name: orders
    topic: orders
    instances: 1        # guess: Kafka does not list producers
    rate: 57.2/s         # 590 records in 10.314s
    record_size: 50 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  - name: parcels
    topic: parcels
    instances: 1        # guess: Kafka does not list producers
    rate: 56.4/s         # 582 records in 10.314s
    record_size: 50 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings
  - name: payments
    topic: payments
    instances: 1        # guess: Kafka does not list producers
    rate: 57.9/s         # 597 records in 10.314s
    record_size: 51 B  # mean size on disk: compressed, including batch overhead
    compression_ratio: 1  # record_size is already compressed
    client: java        # guess: Kafka does not show the library
    config: {acks: all} # guess: Kafka does not show a producer's settings

consumers:
  - group: billing
    topics: [orders, payments]
    members: 2
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}  # guess: processing time per record
    client: franz-go  # inferred from the client ID
    # Its lag is 0 records.
  - group: reports
    topics: [audit, clicks, invoices]
    members: 1
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}  # guess: processing time per record
    client: franz-go  # inferred from the client ID
    # Its lag is 0 records.
  - group: shipping
    topics: [parcels]
    members: 1
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}  # guess: processing time per record
    client: franz-go  # inferred from the client ID
    # Its lag is 0 records.

faults:
  - {at: 12 h, kind: broker_crash, target: leader of orders-0, duration: 20 s} # suggested
# The random failures for period=year. The fleet is aws_ebs (network volumes),
# aws_nvme (local disks of cloud instances) or own_hdd (your own data centre).
# It always has failures of brokers, disks and zones. include adds other kinds.
# The human error wipes three brokers. It is excluded because its guessed rate
# would hide the effect of your settings. The output still shows the nines with it.
year: {faults: [{fleet: own_hdd, include: [network, producers], exclude: [human_error]}]}
# Set your own limits.
objectives:
  - durability.stored.nines{period=year} >= 4 # suggested
  - loss.worst.acked{faults=2} == 0           # suggested
  - max(lag.time) < 2 min                     # suggested
