# An operator restarts each broker only when no partition is under-replicated.
#
# Fault: for each broker: SIGTERM, restart at once, wait until all replicas of all topics are in
# sync, and elect the preferred leaders.
# Kafka: each registration is rejected until 9 s after the last heartbeat (A.10). The broker then
# rejoins the ISRs.
# Expected: restart.time of 3 x 10 to 14 s, and never fewer than two in-sync replicas.
scenario: rolling-restart-in-sync
description: A rolling restart waits for in-sync replicas and restores the preferred leaders.
duration: 60 s
drain: 40 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}
  operator: {restart: in_sync}

topics:
  - name: events
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 500/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 0.05 ms, distribution: fixed}
    client: franz-go
    config: {fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 6 s, kind: rolling_restart}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  - under_min_isr.time == 0
  # At least three sessions of 9 s.
  - min(restart.time) > 27 s
  - max(restart.time) < 50 s
