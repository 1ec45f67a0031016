# Question: What does operating a cluster cost?
#
# A machine is lost for good, and the operator replaces it after a minute.
#
# What happens: until then every partition has two replicas. The empty broker copies the 2 min of
# 2 MB/s that logs hold by then, and gains 8 MB/s under its throttle. Then its leaders go back.
#
# Look at: under_replicated.time; reassign.time; the operator's log with --full.
#
# Try: --set cluster.operator.replace_after=10min   (under-replicated to the end)
scenario: broker-replaced
description: An operator replaces a broker that stays away, and the new one copies everything under a throttle.
duration: 3 min
drain: 30 s
warmup: 5 s
replications: 6
seed: 1

cluster:
  brokers: 3
  racks: 3
  hardware: m7g.xlarge
  logs: empty
  operator: {replace_after: 1 min, throttle: 10 MB/s}

topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: apps, topic: events, rate: 2 MB/s, record_size: 40 KB}

faults:
  - {at: 1 min, kind: machine_loss, target: broker 1}

objectives:
  - max(reassign.time) < 1 min

expect:
  - records.lost.acked == 0
  # A start of some seconds, and 250 MB at 8 MB/s.
  - min(reassign.time) > 25 s
  - max(reassign.time) < 45 s
