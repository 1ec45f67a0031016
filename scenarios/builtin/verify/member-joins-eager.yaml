# A third consumer joins a group with eager rebalancing, and all consumers stop.
#
# Fault: none. Consumer 3 is closed at 0 s, before measurement starts, and restarts at
# 20 s.
# Kafka: the coordinator starts a rebalance when the new consumer asks to join. The others
# find out with their next heartbeat, within milliseconds of each other, because their
# timers started with the last assignment (J.8). They keep consuming for the up to 3 s
# until then. They revoke everything and rejoin at once, so the pause is at most a few
# hundred ms.
# Expected: two rebalances. rebalance.pause comes from the leave (up to one heartbeat). The
# pause for the join shows in delivery.latency, where the warm-up excludes the leave.
# Records that franz-go is processing when it revokes are processed twice.
scenario: member-joins-eager
description: A third consumer joins an eager group, and all consumers stop briefly.
duration: 35 s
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
    protocol: eager
    processing: {time: 1 ms, distribution: fixed}
    client: franz-go
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 0 s, kind: consumer_stop, target: member 3 of readers, duration: 20 s}

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # The records of two or three polls in progress are duplicated.
  - max(records.duplicated.consumed) < 100
  # After the leave at 0 s, the partitions wait for the others' next heartbeat (3 s) and the join.
  - max(rebalance.pause) < 4.5 s
  # The pause for the join takes a few round trips.
  - max(delivery.latency) < 1 s
