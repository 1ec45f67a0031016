# Question: Does a publish buffer or another partitioner help?
#
# A cluster slows down. The producers' asynchronous buffers absorb the excess at first, and then
# overflow.
#
# What happens: from 15 s to 60 s, the links between brokers have a delay of 150 ms each way.
# acks=all waits for the followers' fetches. Each follower has one fetch in flight, which takes
# 0.3 s, and records appended meanwhile wait for the next one. A produce request therefore takes
# 0.6 s. A broker handles one request per connection at a time, however many are in flight
# (docs/kafka.md A.2, D). Each instance completes one request per 0.6 s with each of 3 leaders,
# with one batch for each of the leader's 2 partitions. A 16 KiB batch holds 15 records of 1 KiB,
# so the throughput is 6 x 15 / 0.6 s = 150 records/s. The application sends 300/s.
#
# With max.block.ms=0, the application never blocks. Records that do not fit are dropped and
# counted, without failing the caller's request, as Netflix's publishers did (docs/kafka.md F).
# 4 MiB hold 256 batches of 15 records, and the excess of 150/s fills them in 26 s. For the
# remaining 19 s, the excess is lost. More memory postpones the overflow, but does not raise the
# throughput.
#
# Look at records.lost.buffer and produce.latency. Latency is an early warning: it grows to buffer /
# throughput = 3,840 / 150/s = 26 s before anything is lost.
#
# Try:
#   --set producers.playback.config.buffer.memory=33554432
#       With the Java default, nothing is lost.
#   --set producers.playback.config.batch.size=65536
#       Each request carries more records, and nothing is lost.
#   --set producers.playback.config.acks=1
#       Producers no longer wait for followers, but consumers still do.
#   --set producers.playback.config.max.block.ms=60000
#       The application blocks instead of dropping records.
scenario: async-buffer-overflow
description: A slow cluster fills the producers' asynchronous buffers, and records that do not fit are dropped.
duration: 80 s
drain: 60 s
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
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 600/s
    record_size: 1 KiB
    client: java
    config: {acks: all, buffer.memory: 4194304, max.block.ms: 0}

consumers:
  - group: viewing-history
    topics: [events]
    members: 3
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 15 s, kind: network_delay, between: [[broker 1], [broker 2]], delay: 150 ms, duration: 45 s}
  - {at: 15 s, kind: network_delay, between: [[broker 1], [broker 3]], delay: 150 ms, duration: 45 s}
  - {at: 15 s, kind: network_delay, between: [[broker 2], [broker 3]], delay: 150 ms, duration: 45 s}

objectives:
  # Fails: records that do not fit into the buffer are dropped.
  - records.lost.buffer == 0

expect:
  # 2 x (150/s x 45 s - 3,840) = 5,820. Requests are slightly slower than the fetches, and some
  # batches have fewer than 15 records. Each 5/s of lost throughput adds 450. With 140/s, and 4
  # standard deviations of the arrivals in 45 s (650), the loss is 7,400.
  - min(records.lost.buffer) > 4800
  - max(records.lost.buffer) < 8200
  # Buffered records are delivered exactly once, after buffer / throughput = 26 s, which is within
  # delivery.timeout.ms.
  - records.lost.acked == 0
  - records.lost.expired == 0
  - records.duplicated.produced == 0
  - max(produce.latency) > 20 s
  - max(produce.latency) < 32 s
  # The brokers are slow but not down: followers fetch every 0.3 s, and heartbeats are unaffected.
  - fencings == 0
  - isr.shrinks == 0
