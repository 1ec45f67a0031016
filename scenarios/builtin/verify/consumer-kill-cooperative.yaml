# A consumer is killed in a group with cooperative rebalancing.
#
# Fault: SIGKILL of consumer 1 of 3, which does not return.
# Kafka: the consumer does not leave the group, so the coordinator waits until
# session.timeout.ms (10 s) after its last heartbeat or commit. Its partitions are not
# consumed meanwhile. In the rebalance, the others keep reading their own partitions and
# share out the orphaned ones. Records since its last auto-commit (every 5 s) are processed
# again.
# Expected: rebalance.pause of 9 to 13 s, duplicated.consumed of up to 200/s x 5 s plus the
# current poll, and lag.time of 15 s or more. Nothing is skipped.
scenario: consumer-kill-cooperative
description: A consumer is killed in a cooperative group, and its partitions wait for its session timeout.
duration: 30 s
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
  - {at: 10 s, kind: consumer_crash, target: member 1 of readers}

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # 200/s for at most 5 s since the last commit, plus the current poll.
  - max(records.duplicated.consumed) < 1300
  # The 10 s session expires between the others' third and fourth heartbeat after its last one, so
  # they find out after 12 s. At most 3 s of that passed before the kill.
  - min(rebalance.pause) > 8.8 s
  # A commit after that heartbeat delays this by one heartbeat, to 15 s.
  - max(rebalance.pause) < 15 s
  # The new owner starts at the last commit, at most 5 s before the kill, and must catch up.
  - max(lag.time) < 25 s
