# Question: How far do consumers lag, and what is processed twice?
#
# This is retries-overload with one retry instead of ten.
#
# What happens: a failed record is retried after 12 s, when its dependency has recovered. With one
# extra attempt per failure, the consumers are 83 % busy instead of 150 %.
#
# Look at lag.time, and records.retried, which is the same as in retries-overload.
#
# Try:
#   --set consumers.billing.processing.retries="{after: [5 s, 10 s], then: dead_letter}"
scenario: retries-spaced
description: A single, well-timed retry leaves the consumers enough capacity.
duration: 40 s
drain: 1 min
warmup: 2 s
replications: 6
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, racks: 3, hardware: container}

topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: shop, topic: events, rate: 150/s, record_size: 1 KiB}

consumers:
  - group: billing
    topics: [events]
    members: 2                         # capacity of 200 records per second
    processing:
      time: 10 ms
      failures: {share: 10 %, lasts: 10 s}
      on_failure: retry_topic
      retries: {after: [12 s], then: dead_letter}
    config: {auto.offset.reset: earliest}

objectives:
  - max(lag.time) < 5 s

expect:
  # 165 attempts per second against a capacity of 200 cause only short queues.
  - max(lag.time) < 5 s
  - records.dead_lettered == 0
  - records.lost.skipped == 0
