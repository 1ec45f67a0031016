# Default socket buffers limit replication over a link with a round trip of 100 ms.
#
# Fault: from 4 s to 12 s, packets between the leader and its follower are delayed by 50 ms in each
# direction.
# Kafka: TCP sends one window per round trip. replica.socket.receive.buffer.bytes (64 KiB) limits
# the window, so the follower cannot copy 2 MB/s. Consumers read only replicated records.
# Expected: delivery.latency grows to several seconds. Compare cloud-link-large-buffers.
scenario: cloud-link-default-buffers
description: Default socket buffers cannot replicate 2 MB/s over a link with a round trip of 100 ms.
duration: 13 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  # Read from `ss -ti` on Linux 7.3: a buffer of 64 KiB has a window of 120,962 B. Older kernels have 1.
  hardware: {profile: container, tcp_window_ratio: 1.85}
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
topics:
  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}
producers:
  - name: playback
    topic: events
    rate: 100/s
    record_size: 20 KB
    client: franz-go
    config: {acks: 1, enable.idempotence: false, linger.ms: 20, compression.type: none}
    client_options: {metadata_min_age: 250 ms}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.05 ms}, client: franz-go}
faults:
  - {at: 4 s, kind: network_delay, between: [[broker 1], [broker 2]], delay: 50 ms, duration: 8 s}
objectives:
  - isr.shrinks == 0
  # Linux at most doubles the buffer. 128 KiB per 100 ms is two thirds of the load, so the follower
  # falls behind by at least a third of 8 s.
  - max(delivery.latency) > 2.5 s
