# A producer sends twice its quota for a while.
#
# Fault: none. With one partition, one broker's quota of 200 KB/s applies. The producer sends 100
# KB/s, and 400 KB/s from 5 s to 30 s.
# Kafka: the broker measures the rate over the last 10 to 11 s, so the start of the burst passes.
# Each response then has a throttle time, during which the broker does not read from the connection
# (KIP-219). Nothing is rejected, and records wait in the client.
# Expected: 5 MB of the burst's 10 MB exceed the quota, so the last records wait almost 5 MB / 200
# KB/s = 25 s. None is lost.
scenario: quota-producer
description: A producer sends twice its producer_byte_rate for 25 s, and its records wait in the client.
duration: 45 s
drain: 25 s
warmup: 4 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}

producers:
  - name: playback
    topic: events
    rate: {shape: steps, steps: [{at: 0 s, rate: 50/s}, {at: 5 s, rate: 200/s}, {at: 30 s, rate: 50/s}]}
    record_size: 2000 B
    client: franz-go
    config: {acks: all, linger.ms: 5, batch.size: 65536, compression.type: none, producer_byte_rate: 200000}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

objectives:
  - records.lost.acked == 0
  - records.lost.expired == 0
  - records.in_flight_at_end == 0
  # 25 s x (400 - 200) / 200 KB/s, plus up to 10 % for the overhead of small batches and for
  # chance. If the windows let the maximum through early, it is 14 s.
  - max(produce.latency) > 13 s
  - max(produce.latency) < 29 s
