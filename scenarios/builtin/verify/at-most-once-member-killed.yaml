# A consumer with at-most-once delivery is killed.
#
# Fault: SIGKILL of one of two consumers, which does not return. Each receives 110/s and can process
# about 100/s, so a poll has up to 50 records, or half a second of work.
# Kafka: the other consumer takes over after session.timeout.ms (6 s), at the committed offset.
# Expected: no duplicates, and lost.skipped of up to 50, which is the rest of the current poll.
scenario: at-most-once-member-killed
description: An at-most-once consumer is killed. The rest of its poll is lost, and nothing is processed twice.
duration: 25 s
drain: 60 s
warmup: 5 s
replications: 40
seed: 1
cluster: {kafka: "4.3", brokers: 1, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.replication.factor: 1}}
topics:
  - {name: events, partitions: 2, replication_factor: 1, assignment: [[1], [1]]}
producers:
  - name: playback
    topic: events
    rate: 220/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms}
consumers:
  - group: readers
    topics: [events]
    members: 2
    protocol: cooperative
    delivery: at_most_once
    processing: {time: 10 ms, distribution: fixed}
    client: franz-go
    config: {max.poll.records: 50, session.timeout.ms: 6000, heartbeat.interval.ms: 1000, fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}
faults:
  - {at: 18 s, kind: consumer_crash, target: member 1 of readers}
objectives:
  - records.duplicated.consumed == 0
  # The current poll has at most 50 records.
  - max(records.lost.skipped) <= 50
  - P(records.lost.skipped > 0) > 0.5
