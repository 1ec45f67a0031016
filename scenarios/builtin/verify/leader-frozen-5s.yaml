# A leader is paused for 5 s, which is shorter than its session timeout.
#
# Fault: SIGSTOP of the leader of events-0, and SIGCONT 5 s later.
# Kafka: the 9 s session does not expire, so responses are just 5 s late. With acks=all, the
# partitions that the broker follows would stall too. With acks=1, as here, only their consumers
# wait.
# Expected: a stall as long as the pause, no election and no loss.
scenario: leader-frozen-5s
description: A leader is paused for less than its session timeout. Clients wait, and nothing is lost.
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
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 600/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: 1, linger.ms: 5, compression.type: none}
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
  - {at: 10 s, kind: broker_pause, target: leader of events-0, duration: 5 s}

objectives:
  - records.lost.acked == 0
  - fencings == 0
  - elections.clean{topic=events} == 0
  - min(produce.stall) > 4.5 s
  - max(produce.stall) < 6 s
