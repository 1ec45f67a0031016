# Question: How far do consumers lag, and what is processed twice?
#
# Consumers turn orders into invoices. When one crashes, some invoices are written twice.
#
# What happens: each consumer reads orders, writes invoices and commits its offsets every 5 s.
# Consumer 1 crashes, and the new owner starts at its last commit. Up to 5 s of orders at 50/s are
# invoiced again, and downstream consumers cannot tell the duplicates from the originals.
#
# Look at records.duplicated.consumed of billing. copied-exactly-once is the same scenario with
# transactions.
#
# Try:
#   kafkasim compare copied-at-least-once copied-exactly-once
#   --set consumers.billing.delivery=exactly_once
#       There are no duplicates, but downstream consumers wait for commits.
#   --set consumers.billing.delivery=at_most_once
#       There are no duplicates, but some orders are never invoiced.
#   --set consumers.billing.commit=after_each_poll
#       There are very few duplicates.
scenario: copied-at-least-once
description: Consumers turn orders into invoices, and a consumer crash duplicates some of them.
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

consumers:
  - {group: billing, topics: [orders], members: 3, forward: invoices, delivery: at_least_once, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
  - {group: mailer, topics: [invoices], members: 3, processing: {time: 0.5 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}

faults:
  - {at: 10 s, kind: consumer_crash, target: member 1 of billing}
  - {at: 32 s, kind: broker_crash, target: leader of invoices-0, duration: 10 s}

objectives:
  # Fails: records since the last commit are processed again.
  - "records.duplicated.consumed{group=billing} == 0"

expect:
  - records.in_flight_at_end == 0
  - records.lost.skipped == 0
  - records.lost.acked == 0
  # A third of the orders during auto.commit.interval.ms (5 s), plus 25 % for random arrivals.
  - "max(records.duplicated.consumed{group=billing}) > 50"
  - "max(records.duplicated.consumed{group=billing}) < 350"
