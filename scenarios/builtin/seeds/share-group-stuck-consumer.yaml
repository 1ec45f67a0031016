# Question: How far do consumers lag, and what is processed twice?
#
# One of the 12 consumers of a share group hangs while it holds a record.
#
# What happens: the record stays locked for 30 s (share.record.lock.duration.ms). The other
# consumers of its partition can get at most 2,000 offsets ahead of it
# (share.partition.max.record.locks), which takes 20 s. The partition then stalls until the lock
# expires (docs/consumers.md).
#
# Look at:
# - lag.time, which reaches the lock duration.
# - lag.records, which grows only once the window is full.
#
# Try:
#   --set consumers.workers.config.share.record.lock.duration.ms=15000
#       The lock expires before the window is full, and the objective is met.
#   --set faults.0.kind=consumer_crash
#       The connection closes, so the broker releases the record at once.
scenario: share-group-stuck-consumer
description: A consumer of a share group hangs, and its partition stalls until the lock on its record expires.
duration: 50 s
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
    processing: {time: 10 ms}

faults:
  - {at: 5 s, kind: consumer_hang, target: member 1 of workers, duration: 40 s}

objectives:
  - max(lag.time) < 20 s

expect:
  # The lock duration, plus the processing of the redelivered record.
  - max(lag.time) > 29 s
  - max(lag.time) < 32 s
  # 30 s x 100/s minus the window of 2,000, plus the arrivals during a first full poll of 5 s.
  - max(lag.records) > 800
  - max(lag.records) < 1900
  # The consumer finishes its poll after another one has processed it.
  - min(records.duplicated.consumed) >= 1
  - max(records.lost.skipped) == 0
