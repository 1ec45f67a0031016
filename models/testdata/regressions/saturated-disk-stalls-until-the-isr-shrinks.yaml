# model: flow
# Once its page cache is full, broker 2 cannot replicate franz-go's large batches in time. Writes wait
# until it leaves the ISR, which takes 1 to 1.5 times replica.lag.time.max.ms (30 s), and then for the
# next request.
scenario: saturated-disk-stalls-until-the-isr-shrinks
duration: 220 s
warmup: 5 s
runs: 1
cluster: {brokers: 6, racks: 3, controllers: 3, leaders: balanced, hardware: c5n.large}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, client: franz-go, topic: t, instances: 3, rate: 300/s, record_size: 64 KB, keys: {count: 100000}}]
faults: [{at: 10 s, kind: slow_disk, factor: 300, target: broker 2, duration: 200 s}]
expect:
  - min(produce.stall) > 30 s
  - max(produce.stall) < 70 s
