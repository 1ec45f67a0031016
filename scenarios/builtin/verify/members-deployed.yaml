# A deployment restarts three consumers one at a time.
#
# Fault: each consumer is closed, leaves the group and restarts after 2 s. The next one follows
# 3 s later.
# Kafka: each leave and each return causes a rebalance. With the cooperative protocol, only
# moving partitions pause, until the others find out with their next heartbeat (J.8).
# Expected: two or three rebalances per consumer, because cooperative rebalancing takes two
# steps. Nothing is lost, and almost nothing is duplicated, because a closing consumer commits
# first.
scenario: members-deployed
description: A deployment restarts the consumers of a group one at a time.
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
    members: 3
    protocol: cooperative
    processing: {time: 1 ms, distribution: fixed}
    client: franz-go
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 10 s, kind: rolling_restart, target: members of readers, duration: 2 s, pause: 3 s}

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - elections.unclean == 0
