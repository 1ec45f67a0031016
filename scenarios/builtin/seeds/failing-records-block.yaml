# Question: How far do consumers lag, and what is processed twice?
#
# One record in a thousand fails for 10 s, because data that it depends on is not available yet.
#
# What happens: the consumer keeps retrying the record, and all later records in its partition wait.
# This is head-of-line blocking: records are processed in order, but late. A partition with two such
# records is blocked twice.
#
# Look at lag.time, which is a multiple of 10 s, and records.out_of_order, which is 0. In
# failing-records-retry-topic, nothing is blocked, but the order is lost.
#
# Try:
#   --set consumers.billing.processing.retries="{after: [1 s, 1 s], then: dead_letter}"
scenario: failing-records-block
description: Records that fail temporarily block their partitions, but the order is preserved.
duration: 30 s
drain: 1 min
warmup: 2 s
replications: 30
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
    # About 9 of 9,000 records fail. The backoff keeps the consumer from spending all its time on
    # retries.
    processing: {time: 0.5 ms, failures: {share: 0.1 %, lasts: 10 s}, on_failure: block, retries: {after: [1 s], then: block}}
    config: {auto.offset.reset: earliest}

objectives:
  - max(lag.time) < 5 s
  - records.out_of_order == 0

expect:
  # Each failing record blocks its partition for 10 s, plus up to 1 s until the next retry.
  - max(lag.time) > 10 s
  - records.out_of_order == 0
  - records.lost.skipped == 0
