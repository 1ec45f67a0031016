# Question: How do maintenance operations affect a cluster?
#
# A group moves to a new cluster, to which MirrorMaker 2 copies its topic and its offsets.
#
# What happens: offsets are translated every 60 s and written to the new cluster every 60 s
# (docs/kafka.md C.6). A group that starts there immediately finds offsets that are up to 2 min
# old, and reprocesses everything since then. swap-consumers-on-both avoids both duplicates and
# skipped records.
#
# Look at records.duplicated.consumed, records.lost.skipped and lag.time.
#
# Try:
#   --set faults.0.duration=2min
#       The group waits for its last commit to be mirrored, which gives fewer duplicates but more
#       lag.
#   --set faults.0.offsets=latest
#       There are no duplicates, but records that arrived during the move are skipped.
scenario: swap-translated-offsets
description: Consumers move to a new cluster with offsets translated by MirrorMaker 2, and reprocess a minute of records.
duration: 5 min
drain: 30 s
warmup: 5 s
replications: 10
seed: 1

cluster: {brokers: 3}

topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: apps, topic: events, rate: 40/s, record_size: 1 KiB}

consumers:
  - {group: readers, topics: [events], members: 2, processing: {time: 1 ms}}

faults:
  - {at: 150 s, kind: group_switch, target: members of readers, offsets: translated, duration: 10 s}

objectives:
  - max(records.duplicated.consumed) < 100

expect:
  - records.lost.skipped == 0
  # Two sync intervals and one commit interval at 40/s, minus the 10 s of downtime, plus 101
  # records per partition.
  - max(records.duplicated.consumed) < 5000
  - mean(records.duplicated.consumed) > 500
