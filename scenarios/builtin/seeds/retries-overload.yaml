# Question: How far do consumers lag, and what is processed twice?
#
# One record in ten fails for 10 s, and is retried every second.
#
# What happens: a failed attempt takes as long as a successful one. The consumers are 75 % busy,
# and 10 % of the records need ten extra attempts, which raises the load to 150 % of their
# capacity. Healthy records are delayed too, so the retries themselves cause the outage.
#
# Look at lag.time, which grows for as long as the load lasts. In retries-spaced, each record is
# retried only after its dependency has recovered.
#
# Try:
#   --set consumers.billing.processing.retries="{after: [12 s], then: dead_letter}"
scenario: retries-overload
description: Retrying every second overloads the consumers, and all records are delayed.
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
      retries: {after: [1 s, 1 s, 1 s, 1 s, 1 s, 1 s, 1 s, 1 s, 1 s, 1 s, 1 s], then: dead_letter}
    config: {auto.offset.reset: earliest}

objectives:
  - max(lag.time) < 5 s

expect:
  # From 10 s on, there are 150/s × (1 + 10 % × 10) = 300 attempts per second, against a capacity
  # of 200. A third of the remaining 30 s piles up in the topic and the retry topic.
  - max(lag.time) > 5 s
  - records.lost.skipped == 0
