# A group's traffic is twice its quota for a while.
#
# Fault: none. With one partition, one broker's quota of 200 KB/s applies. The producer has no
# quota, and writes 100 KB/s, and 400 KB/s from 5 s to 30 s.
# Kafka: if a response would take the rate of the last 10 to 11 s over the quota, it is sent empty
# with a throttle time, during which the consumer does not fetch (KIP-219). A partial batch at the
# end of a full response counts too. Batches are much smaller than a fetch here, so a busy test
# machine does not affect the outcome.
# Expected: 5 MB of the burst's 10 MB exceed the quota, so the group lags by 2,500 records or more,
# and by about 30 s. Writes are not affected.
scenario: quota-consumer
description: A group's traffic is twice its consumer_byte_rate for 25 s, and it falls behind.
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
    config: {acks: all, linger.ms: 5, batch.size: 16384, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 0.2 ms}
    client: franz-go
    config: {fetch.max.wait.ms: 500, max.partition.fetch.bytes: 262144, consumer_byte_rate: 200000}
    client_options: {metadata_min_age: 250 ms}

objectives:
  - records.lost.acked == 0
  - records.in_flight_at_end == 0
  - rebalances == 0
  # 25 s x (400 - 200) / 200 KB/s, plus 25 %, because up to one 256 KiB fetch of the windows' 2
  # MB stays unused. If the windows let the maximum through early, it is 14 s.
  - max(lag.time) > 13 s
  - max(lag.time) < 36 s
