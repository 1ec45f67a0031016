# A consumer process is paused for longer than its session timeout, and then
# resumes.
#
# Fault: SIGSTOP of consumer 1 of 3, and SIGCONT 20 s later.
# Kafka: its session expires after 10 s, and the others take over its partitions
# from its last commit. When it resumes, it finishes its poll, receives
# UNKNOWN_MEMBER_ID and rejoins. Its commit is rejected.
# Expected: the same rebalance.pause as after a kill. There are three rebalances:
# one for its eviction and two for its return, because partitions are revoked first.
# Its uncommitted records are processed twice.
scenario: consumer-frozen
description: A consumer is paused for longer than its session timeout. Its partitions move, and it rejoins later.
duration: 45 s
drain: 30 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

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
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 3                         # two partitions and 200/s each
    protocol: cooperative
    processing: {time: 1 ms, distribution: fixed}
    client: franz-go
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 10 s, kind: consumer_pause, target: member 1 of readers, duration: 20 s}

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - max(records.duplicated.consumed) < 1500
  - min(rebalance.pause) > 8.8 s
  - max(rebalance.pause) < 15 s
