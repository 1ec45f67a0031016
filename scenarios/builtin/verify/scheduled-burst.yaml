# A schedule adds consumers before a known burst, and removes them afterwards.
#
# Fault: none. A consumer can process 200 records/s. The load is 200/s, and 640/s from 15 s to
# 35 s. At 10 s, the schedule adds four consumers, which need 3 s to start. At 40 s, it returns
# to two.
# Kafka: each join or leave rebalances the group. With the cooperative protocol, the others keep
# consuming, and a second rebalance assigns the revoked partitions.
# Expected: consumers.members of 2 and 6, and almost no lag in the burst, which isolates the cost of
# the rebalances.
scenario: scheduled-burst
description: Four extra consumers start before a burst, and stop when it is over.
duration: 60 s
drain: 20 s
warmup: 5 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

topics:
  - name: events
    partitions: 12
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1], [1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 1
    rate: {shape: steps, steps: [{at: 0 s, rate: 200/s}, {at: 15 s, rate: 640/s}, {at: 35 s, rate: 200/s}]}
    record_size: 512 B
    keys: {count: 12000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    protocol: cooperative
    processing: {time: 5 ms, distribution: fixed}
    client: franz-go
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500, auto.commit.interval.ms: 1000, max.poll.records: 50}
    client_options: {metadata_min_age: 250 ms}
    members: 2
    autoscaler:
      kind: schedule
      interval: 5 s
      steps: [{at: 0 s, members: 2}, {at: 10 s, members: 6}, {at: 40 s, members: 2}]
      startup: 3 s

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # The consumers are ready in time, so lag builds up only while partitions move: 640/s for a 3 s
  # heartbeat and the joins.
  - max(lag.records) < 2500
