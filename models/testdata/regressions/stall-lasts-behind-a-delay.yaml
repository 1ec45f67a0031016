# Behind a fixed delay, batches of 15 records leave and enter the full buffers at an even pace. Once
# they expire in flight, about one delivery.timeout.ms after the delay begins, none is acknowledged
# until it ends. That leaves at most 300 s - 120 s, and the batch model gives 169 s.
# model: flow
scenario: stall-lasts-behind-a-delay
duration: 6 min
runs: 1
cluster: {brokers: 6, controllers: 3, zones: [a, b, c], hardware: m7g.xlarge, config: {min.insync.replicas: 2}}
topics: [{name: orders, partitions: 12, replication_factor: 3}]
producers: [{name: shop, topic: orders, instances: 2, record_size: 1 KiB, rate: 3000/s, keys: {count: 10000}}]
faults: [{at: 30 s, kind: network_delay, target: broker 1, delay: 300 ms, duration: 5 min}]
expect:
  - min(produce.stall) > 150 s
  - max(produce.stall) < 180 s
