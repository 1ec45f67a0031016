# A consumer that commits before processing is killed, and the rest of its poll is skipped.
#
# Fault: SIGKILL of the only consumer, which restarts after 12 s. It receives 300/s and can process
# about 248/s, so every poll has the full 200 records, or 0.8 s of work.
# Kafka: the next owner starts at the committed offset, whether or not the earlier records were
# processed (C.3).
# Expected: lost.skipped is uniform between 0 and 200, depending on when the kill interrupts the
# poll. There are no duplicates. rebalance.pause is 15 s: 12 s of downtime and the 3 s initial
# rebalance delay of an empty group.
scenario: commit-before-kill
description: A consumer that commits before processing is killed, and the rest of its poll is never processed.
duration: 32 s
drain: 60 s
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
    partitions: 1
    replication_factor: 3
    assignment: [[1, 2, 3]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 1
    rate: 300/s
    record_size: 512 B
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 4 ms, distribution: fixed}
    commit: before_processing
    client: franz-go
    config: {max.poll.records: 200, session.timeout.ms: 10000, fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 12 s, kind: consumer_crash, target: member 1 of readers, duration: 12 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.consumed == 0
  # The current poll has at most 200 records.
  - max(records.lost.skipped) <= 200
  - P(records.lost.skipped > 0) > 0.5
