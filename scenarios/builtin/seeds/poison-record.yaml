# Question: How far do consumers lag, and what is processed twice?
#
# Some records can never be processed, for example because of an unexpected field.
#
# What happens: the application throws an exception, and the consumer seeks back to the record and
# polls again. A group has a single offset per partition, so no consumer can get past the record
# while it exists. The other partitions continue. All brokers are healthy, so no broker alert fires.
#
# Look at lag.time, which grows until the end, and at the Why line, which names the retries.
# poison-record-put-aside sends the same records to a dead letter topic.
#
# Try:
#   --set consumers.billing.processing.retries.then=skip
#       The partitions are blocked only briefly, but the records are lost.
#   --set consumers.billing.processing.retries.after="[0 s]"
#       Without a backoff, the consumer keeps refetching the records that follow, which overloads
#       the brokers.
scenario: poison-record
description: A record that can never be processed blocks its partition forever.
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
    # About 9 of 9,000 records fail. They are retried every second.
    processing: {time: 0.5 ms, failures: {share: 0.1 %, lasts: forever}, on_failure: block, retries: {after: [1 s], then: block}}
    config: {auto.offset.reset: earliest}

objectives:
  - max(lag.time) < 10 s

expect:
  # With a mean of 9, the first failure occurs within 20 s in all but one run out of 400.
  - max(lag.time) > 10 s
  # Blocked records are not lost.
  - records.lost.skipped == 0
  - min(records.in_flight_at_end) > 0
