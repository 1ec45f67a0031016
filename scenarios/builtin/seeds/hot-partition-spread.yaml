# Question: How far do consumers lag, and what is processed twice?
#
# This is the load of hot-partition-keyed without keys, and no consumer lags.
#
# What happens: records without a key stick to one partition for batch.size bytes and then move to
# another, so all partitions get the same load (docs/kafka.md B.2). That is 83/s per partition, or
# 167/s for a consumer that can process 250/s.
#
# The cost is ordering. Two records for the same profile can be processed in either order, or
# concurrently by two consumers. If order matters only for some keys, spread the others.
#
# Look at lag.time and lag.records in `kafkasim compare hot-partition-keyed hot-partition-spread`.
#
# Try:
#   --set consumers.profiles.members=5
#       The mean is 200/s, but two consumers get 3 partitions and 250/s, so their backlog keeps
#       growing.
scenario: hot-partition-spread
description: Records without keys spread evenly over all partitions, so no consumer falls behind.
duration: 40 s
drain: 60 s
warmup: 5 s
replications: 10
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: updates
    partitions: 12
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: updates
    topic: updates
    instances: 2
    rate: 1000/s
    record_size: 1 KiB
    keys: none
    client: java

consumers:
  - group: profiles
    topics: [updates]
    members: 6
    protocol: cooperative
    processing: {time: 4 ms, distribution: fixed}
    client: java
    config: {auto.offset.reset: earliest}

objectives:
  - records.lost.acked == 0
  - max(lag.time) < 5 s

expect:
  - records.lost.acked == 0
  - records.in_flight_at_end == 0
  - rebalances == 0
  # A consumer runs at two thirds of its capacity, and records arrive in batches. Two producers'
  # batches of 15 records for each of its 2 partitions are 60 x 4 ms = 0.24 s of work. Ten times
  # that would indicate a backlog.
  - max(lag.time) < 2.4 s
  - p99(delivery.latency) < 1 s
