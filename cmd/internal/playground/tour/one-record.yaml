scenario: one-record
description: One record passes through a healthy cluster. Both clients are slow, so that each step is visible.
duration: 1.5 s
runs: 1
cluster: {brokers: 3, controllers: 1, zones: [a, b, c]}
topics:
  - {name: orders, partitions: 1, replication_factor: 3}
producers:
  - name: shop
    topic: orders
    arrivals: even
    rate: {shape: steps, steps: [{at: 0 s, rate: 2/s}, {at: 0.5 s, rate: 0/s}]}
    record_size: 1 KiB
    config: {acks: all, linger.ms: 300}
consumers:
  - group: billing
    topics: [orders]
    members: 1
    processing: {time: 300 ms, distribution: fixed}
    config: {auto.offset.reset: earliest}
