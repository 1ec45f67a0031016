# A consumer catches up from the object store, and local logs grow while the store is down.
#
# Faults: SIGSTOP of the consumer from 4 s to 13 s, and an outage of the store from 18 s on.
# Kafka: the leader uploads each closed segment, and all replicas delete it once it is 1 s old. The
# consumer then reads its backlog from the store, one segment per fetch. A segment that has not been
# uploaded is never deleted.
# Expected: the disks hold only the records since shortly before the outage, and nothing is lost.
scenario: cloud-tiered-storage
description: A consumer catches up from the object store, and local logs grow while the store is down.
duration: 23 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  object_store: {latency: 30 ms, throughput: 10 MB/s}
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
    remote.log.storage.system.enable: true
    remote.log.manager.task.interval.ms: 500
    log.retention.check.interval.ms: 500
topics:
  - name: events
    partitions: 1
    replication_factor: 3
    assignment: [[1, 2, 3]]
    config: {min.insync.replicas: 2, remote.storage.enable: true, local.retention.ms: 1000, segment.bytes: 1048576}
producers:
  - name: playback
    topic: events
    rate: 200/s
    record_size: 4 KB
    client: franz-go
    config: {acks: all, linger.ms: 50, compression.type: none}
    client_options: {metadata_min_age: 250 ms}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.05 ms}, client: franz-go}
faults:
  - {at: 4 s, kind: consumer_pause, target: member 1 of readers, duration: 9 s}
  - {at: 18 s, kind: object_store_outage, duration: 8 s}
objectives:
  - records.lost.retention == 0
  # The backlog is 9 s at 0.8 MB/s, of which at most 3 s are still local.
  - tiered.read > 4 MB
  # Three replicas hold the 5 s of the outage and up to 2 s before it. Without uploads they have 55 MB.
  - tiered.local.size > 11 MB
  - tiered.local.size < 20 MB
