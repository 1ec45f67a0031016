# Question: How far do consumers lag, and what is processed twice?
#
# This is failing-records-block with a retry topic.
#
# What happens: a consumer writes a failed record to the group's retry topic and continues. The
# record is retried after 5 s, fails again, and succeeds 10 s later. Later records with the same
# key have been processed by then, so an old address could overwrite a new one.
#
# Look at lag.time, which stays low, and records.out_of_order. The maximum of delivery.latency is
# the 15 s of a record that needs both retries.
#
# Try:
#   --set consumers.billing.processing.retries="{after: [1 s], then: dead_letter}"
#       The only retry comes too early.
scenario: failing-records-retry-topic
description: Records that fail temporarily wait in a retry topic, and later records overtake them.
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
    # About 9 of 9,000 records fail.
    processing: {time: 0.5 ms, failures: {share: 0.1 %, lasts: 10 s}, on_failure: retry_topic, retries: {after: [5 s, 10 s], then: dead_letter}}
    config: {auto.offset.reset: earliest}

objectives:
  - max(lag.time) < 5 s
  - records.out_of_order == 0

expect:
  - max(lag.time) < 1 s
  # 9 records fail on average. A record that is the last in its partition is not reordered.
  - mean(records.out_of_order) > 2
  # The third attempt succeeds.
  - records.dead_lettered == 0
  - records.lost.skipped == 0
  - records.in_flight_at_end == 0
  - max(delivery.latency) > 15 s
  - max(delivery.latency) < 18 s
