# Records for the slow partitions fill the buffers and expire in waves. Between two waves, some
# batches are acknowledged. The batch model gives a stall of 5.3 s, 1,260 expired records and 5,570
# phantom records.
# model: flow
scenario: full-buffer-expires-in-waves
duration: 150 s
warmup: 5 s
replications: 1
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - name: app
    topic: events
    instances: 3
    rate: 500/s
    record_size: 16 KB
    keys: {count: 100000}
    config: {delivery.timeout.ms: 30100, max.block.ms: 10000, buffer.memory: 20000000}
faults: [{at: 8 s, kind: network_delay, target: broker 2, delay: 20 ms, duration: 140 s}]
expect:
  - min(produce.stall) > 4.2 s
  - max(produce.stall) < 6.4 s
  - min(records.lost.expired) > 1000
  - max(records.lost.expired) < 1500
  - min(records.phantom) > 4400
  # No record waits for longer than max.block.ms and delivery.timeout.ms together.
  - max(produce.latency) < 40.5 s
