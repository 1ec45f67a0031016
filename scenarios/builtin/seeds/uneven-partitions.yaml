# Question: How far do consumers lag, and what is processed twice?
#
# Four consumers share 6 partitions. Two get 2 partitions each and fall behind, while the other two
# get 1 and are underused.
#
# What happens: a partition has one consumer per group, so the busiest of C consumers has ceil(P /
# C) partitions (docs/kafka.md C.4). Here, that is a third of 300/s, or 100/s, and a consumer can
# process 1 / 11.4 ms = 88/s. The mean is 75/s, so dashboards of averages look fine. The lag of
# each busy consumer grows by 12/s, to 740 records after 60 s. The last record waits 60 s x
# (100/88 - 1) = 8.4 s.
#
# Rule of thumb: compare rate / P x ceil(P / C) with the capacity of one consumer. Here, 3, 4 and 5
# consumers perform the same, and only 6 are better. With several topics, the range assignor
# (protocol: eager) gives the extra partitions of every topic to the same consumers.
#
# Look at lag.time and lag.records, and at consumers.time for the cost of the underused consumers.
#
# Try:
#   --set consumers.billing.members=3
#       The lag is the same, at three quarters of the cost.
#   --set consumers.billing.members=6
#       There is no lag.
#   --set topics.events.partitions=24
#       Each of the 4 consumers gets 6 partitions, and there is no lag.
scenario: uneven-partitions
description: Partitions that do not divide evenly overload some consumers, although the average load is fine.
duration: 60 s
drain: 30 s
warmup: 5 s
replications: 12
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: events
    partitions: 6
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: orders
    topic: events
    instances: 2
    rate: 300/s
    record_size: 1 KiB
    keys: {count: 100000, skew: 0}  # uniform keys: 50/s per partition
    client: java

consumers:
  - group: billing
    topics: [events]
    members: 4
    protocol: cooperative
    processing: {time: 11.4 ms, distribution: fixed}
    client: java
    config: {max.poll.records: 50, auto.offset.reset: earliest}

objectives:
  - records.lost.acked == 0
  # Fails: two consumers receive more than they can process.
  - max(lag.time) < 5 s

expect:
  # Records are late, but none is lost.
  - records.lost.acked == 0
  - records.in_flight_at_end == 0
  - rebalances == 0
  # The last record waits 60 s x (100/88 - 1) = 8.4 s. It waits up to 4.2 s longer if the
  # consumer is working on the fetched half of its 740-record backlog in the other partition. A
  # minute's arrivals vary by 1.3 %, or 0.9 s. The bounds allow 4 times that in either direction,
  # although the worst of 24 busy consumers is rarely on the low side.
  - max(lag.time) > 6 s
  - max(lag.time) < 16.5 s
  # Two consumers with 60 s x 12.3/s each have 1,480, with 4 standard deviations of 18,000
  # arrivals.
  - max(lag.records) > 900
  - max(lag.records) < 2100
