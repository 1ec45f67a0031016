# A consumer with a fixed speed falls behind during a burst and catches up, as a fluid queue
# predicts.
#
# Fault: none. One consumer takes 4 ms per record, or about 248/s including the client's overhead.
# It receives 400/s from 5 s to 25 s, and otherwise 50/s.
# Kafka: the topic acts as a plain queue. Lag peaks at (400/s - 248/s) x 20 s, and clears after
# peak / (248/s - 50/s). Real brokers match this within 2 % (J.15).
# Expected: max(lag.records) of about 3,040, and no rebalance. lag.drain ends at a tenth of the
# peak, so it is 0.9 x 15.4 s = 13.8 s.
scenario: slow-consumer-drain
description: A consumer with a fixed speed falls behind for 20 s, and catches up as calculated.
duration: 50 s
drain: 10 s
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
    partitions: 1
    replication_factor: 3
    assignment: [[1, 2, 3]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 1
    rate: {shape: steps, steps: [{at: 0 s, rate: 50/s}, {at: 5 s, rate: 400/s}, {at: 25 s, rate: 50/s}]}
    record_size: 512 B
    arrivals: even
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 4 ms, distribution: fixed}
    client: franz-go
    config: {max.poll.records: 50, fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

objectives:
  - records.lost.acked == 0
  - records.duplicated.consumed == 0
  - rebalances == 0
  # 250/s minus the client's overhead, which is at most 10 %.
  - max(lag.records) > 2950
  - max(lag.records) < 3500
  - min(lag.drain) > 12.5 s
  - max(lag.drain) < 19 s
