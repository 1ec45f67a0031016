# Question: How do maintenance operations affect a cluster?
#
# A script restarts the next broker 5 s after the previous one is serving again.
#
# What happens: a broker that was down for 25 s is 500 MB behind, and its disk gains only 20 MB/s
# on the live traffic. It serves requests long before it is in sync. When the next broker stops,
# only one in-sync replica is left.
#
# Look at under_min_isr.time, produce.stall, and the operator's log with --full.
#
# Try:
#   --set cluster.operator.restart=in_sync
#       This is restart-when-in-sync.
scenario: restart-after-a-pause
description: A rolling restart continues after a fixed pause while replicas still lag, and writes stall.
duration: 4 min
drain: 30 s
warmup: 5 s
replications: 6
seed: 1

cluster:
  brokers: 3
  racks: 3
  hardware: {profile: m5.large-gp3, disk_write: 40 MB/s, disk_burst: 40 MB/s, disk_credit: 0 s, page_cache: 256 MiB}
  operator: {restart: {pause: 5 s}}

topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: apps, topic: events, rate: 20 MB/s, record_size: 400 KB}

faults:
  - {at: 10 s, kind: rolling_restart, duration: 20 s}

objectives:
  - max(under_min_isr.time) == 0

expect:
  - min(under_min_isr.time) > 0
  - records.lost.acked == 0
