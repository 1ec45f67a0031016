# Compaction keeps a log small, and a paused consumer misses the values that were overwritten.
#
# Fault: SIGSTOP of the only member of `paused` from 4 s to 14 s.
# Kafka: a segment of 1 MiB closes every 2.6 s. The cleaner then keeps the last record of each of the
# 200 keys. It never cleans the active segment.
# Expected: `paused` skips most of its backlog, `live` sees every record, and nothing is lost.
scenario: cloud-compaction
description: Compaction keeps a log small, and a paused consumer misses the values that were overwritten.
duration: 17 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
    log.cleaner.backoff.ms: 500
topics:
  - name: profiles
    partitions: 1
    replication_factor: 3
    assignment: [[1, 2, 3]]
    config: {min.insync.replicas: 2, cleanup.policy: compact, segment.bytes: 1048576}
producers:
  - name: playback
    topic: profiles
    rate: 200/s
    record_size: 2 KB
    keys: {count: 200, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 50, compression.type: none}
    client_options: {metadata_min_age: 250 ms}
consumers:
  - {group: live, topics: [profiles], members: 1, processing: {time: 0.05 ms}, client: franz-go}
  - {group: paused, topics: [profiles], members: 1, processing: {time: 0.05 ms}, client: franz-go}
faults:
  - {at: 4 s, kind: consumer_pause, target: member 1 of paused, duration: 10 s}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # Of 2,000 records, one per key remains, plus at most a segment and a backoff (620 records).
  - records.superseded{group=paused} > 1000
  # Each replica has 0.4 MB of keys and at most 1.3 MB of new records. Uncompacted, all have 20 MB.
  - compaction.size < 6 MB
