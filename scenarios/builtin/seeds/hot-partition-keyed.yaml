# Question: How far do consumers lag, and what is processed twice?
#
# One key accounts for a quarter of all records, and the consumer of its partition cannot keep up.
#
# What happens: to preserve order, all records with the same key go to one partition (murmur2 of the
# key modulo the partition count; docs/kafka.md B.2), which has one consumer per group. With 10,000
# keys and a Zipf exponent of 1.3, the top key gets 1 / (1 + 2^-1.3 + 3^-1.3 + ...) = 27 % of
# 1,000/s, or 269/s. A consumer can process 250/s, so its lag grows. The group as a whole has spare
# capacity: 6 consumers can process 1,500/s.
#
# More consumers do not help, because a partition cannot be split. More partitions do not help,
# because the key still maps to one. The fixes are a faster consumer (processing.threads), a
# different key, or no key. hot-partition-spread has the same load without keys.
#
# Look at lag.time and lag.records, which grow for as long as the load lasts, and at lag.drain. The
# p50 and p99 of delivery.latency show that most records are on time.
#
# Try:
#   --set consumers.profiles.members=12
#       This helps very little.
#   --set producers.updates.keys.skew=0.9
#       The top key gets 8 %, so no partition is overloaded.
#   --set consumers.profiles.processing.threads=4
#       This gives up the order within a key.
scenario: hot-partition-keyed
description: A hot key overloads the consumer of its partition, so the group lags although most consumers are idle.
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
    keys: {count: 10000, skew: 1.3}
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
  # Fails: one partition receives more than its consumer can process.
  - max(lag.time) < 5 s

expect:
  # Records are late, but none is lost.
  - records.lost.acked == 0
  - records.in_flight_at_end == 0
  - rebalances == 0
  # The consumer receives the top key's 269/s and 2/12 of the other 731/s, which is 391/s against a
  # capacity of 250/s. The last record, at 40 s, waits 40 s x (391/250 - 1) = 22.6 s. This varies
  # by a third, depending on where the other frequent keys land.
  - max(lag.time) > 15 s
  - max(lag.time) < 30 s
  # (391 - 250)/s x 40 s = 5,640, with the same variation.
  - max(lag.records) > 3760
  - max(lag.records) < 7520
  # More than half of all records have other keys and go to a consumer with spare capacity.
  - median(delivery.latency) < 0.5 s
