# Question: How do maintenance operations affect a cluster?
#
# This is restart-after-a-pause with an operator that waits until all replicas are in sync.
#
# What happens: the operator stops a broker only when no partition is under-replicated, and restores
# the preferred leaders in between. Each broker is down for 25 s and needs about as long to catch
# up.
#
# Look at restart.time, under_min_isr.time, and the operator's log with --full.
#
# Try:
#   --set faults.0.duration=5s
#   --set cluster.operator.restart=strimzi
#       Strimzi waits only for min.insync.replicas.
scenario: restart-when-in-sync
description: A rolling restart that waits for in-sync replicas takes longer, but writes continue.
duration: 4 min
drain: 30 s
warmup: 5 s
replications: 6
seed: 1

cluster:
  brokers: 3
  racks: 3
  hardware: {profile: m5.large-gp3, disk_write: 40 MB/s, disk_burst: 40 MB/s, disk_credit: 0 s, page_cache: 256 MiB}
  operator: {restart: in_sync}

topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: apps, topic: events, rate: 20 MB/s, record_size: 400 KB}

faults:
  - {at: 10 s, kind: rolling_restart, duration: 20 s}

objectives:
  - max(under_min_isr.time) == 0

expect:
  - max(under_min_isr.time) == 0
  - records.lost.acked == 0
  # Three downtimes of 25 s, plus about as long again or more to catch up.
  - min(restart.time) > 75 s
  - max(restart.time) < 220 s
