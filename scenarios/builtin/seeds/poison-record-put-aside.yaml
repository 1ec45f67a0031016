# Question: How far do consumers lag, and what is processed twice?
#
# This is poison-record with a dead letter topic.
#
# What happens: a consumer moves a failed record to a topic or table for later inspection, and
# continues. The record counts as delivered, and in records.dead_lettered.
#
# Look at lag.time, and records.dead_lettered, which is the number of records that need manual
# attention.
#
# Try:
#   --set consumers.billing.processing.on_failure=block
#       This is poison-record.
scenario: poison-record-put-aside
description: Records that can never be processed go to a dead letter topic, and their partitions continue.
duration: 30 s
drain: 5 s
warmup: 2 s
replications: 6
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, racks: 3, hardware: container}

topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: shop, topic: events, rate: 300/s, record_size: 1 KiB, keys: {count: 10000, skew: 0}}

consumers:
  - group: billing
    topics: [events]
    members: 3
    # About 9 of 9,000 records fail.
    processing: {time: 0.5 ms, failures: {share: 0.1 %, lasts: forever}, on_failure: dead_letter}
    config: {auto.offset.reset: earliest}

objectives:
  - max(lag.time) < 10 s

expect:
  # They do not block other records.
  - max(lag.time) < 1 s
  - records.lost.skipped == 0
  - records.in_flight_at_end == 0
  # The mean is 9, and only one run in 8,000 has none.
  - mean(records.dead_lettered) > 2
