# Question: How far do consumers lag, and what is processed twice?
#
# Consumers turn orders into invoices in transactions. Neither a consumer crash nor a broker crash
# duplicates any.
#
# What happens: every 100 ms, each consumer commits its invoices and its offsets in one transaction
# (KafkaProducer.sendOffsetsToTransaction). Consumers with isolation.level=read_committed see the
# invoices only after that commit. Consumer 1 crashes during a transaction. The new owner starts at
# the last commit and writes those invoices again, and the originals never become visible.
#
# The cost: each invoice waits for its commit, on average 50 ms plus a few round trips. The crashed
# consumer's open transaction also blocks all consumers of its partitions, even from other
# producers' records, until transaction.timeout.ms expires. That is 10 s here, as in Kafka Streams,
# and one minute by default for a plain producer. The coordinator checks for expired transactions
# every 10 s.
#
# Look at records.duplicated.consumed, which is 0 for billing, and lag.time of mailer.
# copied-at-least-once is the same scenario without transactions.
#
# Try:
#   kafkasim compare copied-at-least-once copied-exactly-once
#   --set producers.billing.transactions.every="1 s"
#       There are fewer commits, and invoices arrive later.
#   --set producers.billing.config.transaction.timeout.ms=60000
#       With the default, downstream consumers wait for a minute.
#   --set consumers.billing.delivery=at_most_once
#       There are no duplicates, but some orders are never invoiced.
scenario: copied-exactly-once
description: With transactions, a consumer crash duplicates no invoices, but its open transaction blocks downstream consumers.
duration: 45 s
drain: 60 s
warmup: 5 s
replications: 30
seed: 1

cluster: {brokers: 3, controllers: 1, racks: 3, hardware: container}

topics:
  - {name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: invoices, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: shop, topic: orders, rate: 150/s, record_size: 1 KiB}
  - {name: billing, transactions: {every: 100 ms}, config: {transaction.timeout.ms: 10000}}

consumers:
  - {group: billing, topics: [orders], members: 3, forward: invoices, delivery: exactly_once, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
  - {group: mailer, topics: [invoices], members: 3, processing: {time: 0.5 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}

faults:
  - {at: 10 s, kind: consumer_crash, target: member 1 of billing}
  - {at: 32 s, kind: broker_crash, target: leader of invoices-0, duration: 10 s}

objectives:
  - "records.duplicated.consumed{group=billing} == 0"

expect:
  - records.in_flight_at_end == 0
  - records.lost.skipped == 0
  - records.lost.acked == 0
  # Consumers of invoices wait for transaction.timeout.ms, plus up to 10 s for the coordinator's
  # next check.
  - max(lag.time{group=mailer}) > 10 s
  - max(lag.time{group=mailer}) < 25 s
