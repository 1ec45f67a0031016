# Larger socket buffers let replication keep up over a link with a round trip of 100 ms.
#
# The load and the fault are those of cloud-link-default-buffers.
# Kafka: the smaller of the leader's send buffer and the follower's receive buffer limits the window,
# so both are raised. 208 KiB is within the usual limit of Linux (net.core.rmem_max and wmem_max).
# Expected: delivery.latency of a few round trips.
scenario: cloud-link-large-buffers
description: Socket buffers of 208 KiB replicate 2 MB/s over a link with a round trip of 100 ms.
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
    socket.send.buffer.bytes: 212992
    replica.socket.receive.buffer.bytes: 212992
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
  # 208 KiB per 100 ms is more than the load, so the delay stays below that of the default buffers.
  - max(delivery.latency) < 2.5 s
