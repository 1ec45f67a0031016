# A leader is paused for 15 s and resumes as a zombie. acks=1 loses the records of that
# period.
#
# Fault: SIGSTOP of the leader of events-0, and SIGCONT 15 s later.
# Kafka: it is fenced and replaced after 7.0 to 10.1 s. Its clients do not notice,
# because connections stay open and requests are within their timeout, so they keep
# buffering for it. When it resumes, it acknowledges the backlog, since acks=1 needs no
# follower. It learns 0.1 to 0.7 s later that it is no longer the leader, and truncates
# its log.
# Expected: lost.acked = 200/s x (15 s + 0.1 to 0.7 s), or about 3,050 in every run,
# because keyed records cannot go elsewhere (J.4). produce.stall equals the pause. The
# request timeout is deliberately longer than the pause.
scenario: leader-frozen-15s
description: A paused leader is replaced. When it resumes, it accepts 15 s of backlog with acks=1 and loses it.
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
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 600/s                       # keyed: 200/s for each partition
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
  - {at: 10 s, kind: broker_pause, target: leader of events-0, duration: 15 s}

objectives:
  # 200/s x 15 s = 3,000, minus 4 standard deviations of the arrivals. Fencing always comes first,
  # after at most 10.1 s.
  - min(records.lost.acked) > 2700
  # Add at most a second of records until the zombie learns of the new leader.
  - max(records.lost.acked) < 3450
  - records.lost.expired == 0
  - records.lost.buffer == 0
  - min(produce.stall) > 14.5 s
  - max(produce.stall) < 17 s
