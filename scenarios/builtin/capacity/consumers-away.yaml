# Question: How does a cluster handle a full day of traffic?
#
# A failed deployment takes all consumers of a group down for ten minutes. How long do they need to
# catch up, and how does that load the brokers' disks?
#
# What happens:
# - 300,000 records arrive per second. The 160 consumers can process 2,500/s each, which is a third
#   more. They clear a ten-minute backlog in 30 minutes. With 120 consumers, the group would never
#   catch up.
# - Brokers serve recent records from the page cache. Each has 9 GiB and writes 77 MB/s, so the
#   cache holds two minutes. Consumers that are ten minutes behind read from disks that so far only
#   had to write.
#
# Look at:
# - lag.drain, and lag.time over time.
# - broker.utilization.peak for resource=disk: 59 % is for writes, and the rest is for the lagging
#   consumers.
#
# Try:
#   --set consumers.ledger.members=240
#       With twice the capacity of the input, the group catches up three times as fast, and the
#       disks are at their limit.
#   --set cluster.hardware=i3en.2xlarge
#       With 49 GiB of page cache, nothing is read from disk.
scenario: consumers-away
description: All consumers are down for ten minutes. They need half an hour to catch up, and read from the brokers' disks.
duration: 4 h
drain: 10 min
warmup: 1 min
replications: 6
seed: 1

cluster: {brokers: 12, controllers: 3, racks: 3, hardware: m7g.xlarge}

topics:
  - {name: payments, partitions: 480, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: shops, topic: payments, instances: 40, rate: 300k/s, record_size: 1 KiB, client: java, config: {acks: 1}}

consumers:
  - {group: ledger, topics: [payments], members: 160, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

faults:
  - {at: 1 h, kind: consumer_stop, target: members of ledger, duration: 10 min}

objectives:
  - records.lost.acked == 0
  # The ten-minute outage plus five minutes.
  - max(lag.time) < 15 min

expect:
  # A ten-minute backlog takes 30 minutes with a third of spare capacity. Commits between polls add
  # a little.
  - max(lag.drain) < 40 min
  # Retention is hours long, and records wait only for minutes.
  - records.lost.retention == 0
