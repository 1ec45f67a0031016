# A consumer leaves a cooperative group cleanly.
#
# Fault: none. Consumer 3 is closed at 12 s. It finishes its poll, commits and sends
# LeaveGroup.
# Kafka: the coordinator starts a rebalance at once, instead of waiting for the 10 s session.
# The others find out with their next heartbeat (up to 3 s), keep their partitions, and share
# out the two free ones.
# Expected: one rebalance, and rebalance.pause of up to 3 s plus the join. There are no
# duplicates, because the consumer committed everything.
scenario: member-leaves-cooperative
description: A consumer leaves cleanly. Its partitions move within one heartbeat, and nothing is processed twice.
duration: 25 s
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
  - {at: 12 s, kind: consumer_stop, target: member 3 of readers}

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - records.duplicated.consumed == 0
  # Up to 3 s until the others find out, the join, and the new owner's first fetch.
  - max(rebalance.pause) < 4.5 s
  - max(lag.time) < 5 s
