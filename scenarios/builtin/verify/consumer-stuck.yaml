# A consumer hangs for 20 s, twice its session timeout, and keeps its partitions.
#
# Fault: the first record that consumer 1 of 3 takes after 10 s blocks it for 20 s (1 ms x
# 20,000, with one record per poll). Its client keeps sending heartbeats.
# Kafka: heartbeats come from the client library, not from the application. Only
# max.poll.interval.ms evicts a hung application, and franz-go has no such limit (Java: 300 s;
# B.3), so no other consumer takes over.
# Expected: no rebalance despite the 10 s session, lag.time of 20 s, and lag.records of 200/s x
# 20 s. Every record is then processed exactly once.
scenario: consumer-stuck
description: A consumer hangs for twice its session timeout. Its heartbeats continue, so it keeps its partitions.
duration: 40 s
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
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500, max.poll.records: 1}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 10 s, kind: slow_downstream, target: member 1 of readers, factor: 20000, duration: 500 ms}

objectives:
  - rebalances == 0
  - records.lost.acked == 0
  - records.duplicated.consumed == 0
  # The blocking record, less any work on it before the lag starts.
  - max(lag.time) > 19.5 s
  # Add the backlog of two partitions, cleared one at a time at about 700/s - 200/s.
  - max(lag.time) < 28 s
  # 200/s x 20 s, plus 4 standard deviations.
  - max(lag.records) < 4400
