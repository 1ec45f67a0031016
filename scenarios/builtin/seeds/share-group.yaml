# Question: How far do consumers lag, and what is processed twice?
#
# A topic with 3 partitions receives more work than 3 consumers can do.
#
# What happens: a job takes 20 ms on average, so a consumer handles 50/s. A consumer group can use
# only one consumer per partition, which handles half of the load. A share group assigns each
# partition to 4 of the 12 consumers and keeps up (docs/consumers.md).
#
# Look at:
# - lag.time, which stays below a second.
# - records.out_of_order: jobs of one partition overtake each other, even if they have the same key.
#
# Try:
#   --set consumers.workers.protocol=consumer
#       9 consumers are idle, and the lag grows for as long as the load lasts.
#   --set consumers.workers.processing.failures="{share: 1 %, lasts: forever}"
#       Poison records block nothing, but are archived after 5 deliveries (records.lost.skipped).
scenario: share-group
description: A share group keeps 12 consumers busy on 3 partitions, but processes records out of order.
duration: 40 s
drain: 2 min
warmup: 2 s
replications: 6

cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m7g.xlarge}

topics:
  - {name: jobs, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: uploads, topic: jobs, rate: 300/s, record_size: 1 KiB, keys: {count: 10000}}

consumers:
  - group: workers
    topics: [jobs]
    members: 12
    protocol: share
    processing: {time: 20 ms, distribution: exponential}

objectives:
  - max(lag.time) < 5 s

expect:
  # The consumers are busy half of the time, so a job waits for a few others at most.
  - max(lag.time) < 2 s
  # Without a fault, every lock is acknowledged in time.
  - max(records.duplicated.consumed) == 0
  - max(records.lost.skipped) == 0
  # The next job of a partition arrives (100/s) before this one ends (50/s) in 2 of 3 cases, and
  # then ends first in half of them if a consumer is free: at least about a quarter of 12,000.
  - min(records.out_of_order) > 2500
