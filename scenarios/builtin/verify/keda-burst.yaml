# KEDA scales a group on its lag during a burst.
#
# Fault: none. A consumer can process 200 records/s. The load is 120/s, and 600/s from 10 s to
# 30 s.
# Kafka: brokers report lag as high watermark − committed offset. With a commit every second, that
# is normally about 120 records, and thousands a few seconds into the burst. Each consumer that
# joins or leaves causes a rebalance, or two with the cooperative protocol.
# KEDA: the HPA targets lag ÷ lagThreshold consumers and adds at most 4 at a time. After 10 s of
# low lag, it removes one every 5 s. Its real intervals are 15 s and 5 min.
# Expected: consumers.members rises from 1 to 4, 5 or 6, depending on when the HPA first evaluates,
# and returns to 1. The lag clears before the burst ends.
scenario: keda-burst
description: KEDA adds consumers for the lag of a 20 s burst, and then removes them one by one.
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
    rate: {shape: steps, steps: [{at: 0 s, rate: 120/s}, {at: 10 s, rate: 600/s}, {at: 30 s, rate: 120/s}]}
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
    autoscaler:
      kind: keda
      min: 1
      max: 6
      interval: 5 s
      lag_threshold: 300
      polling_interval: 5 s
      behavior:
        scaleDown: {stabilizationWindowSeconds: 10, policies: [{type: Pods, value: 1, periodSeconds: 5}]}

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # The backlog grows by 400/s for at most 5 s until the HPA evaluates, and then by up to 600/s
  # while partitions move (a 3 s heartbeat and the joins).
  - max(lag.records) < 5000
  # After the burst, one consumer is enough. The up to six consumers have cleared the rest.
  - max(lag.drain) < 25 s
