# Each partition receives a record every 3 s on average, so its first request reaches the lost machine a few
# seconds into the outage of 20 s. The machine has lost that request when it returns, and the producer waits
# for the whole request.timeout.ms of 30 s. The stall does not end 30 s after the fault began.
# model: flow
scenario: request-to-a-lost-machine-times-out-after-its-return
duration: 90 s
replications: 4
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - {name: p, topic: t, instances: 1, rate: 1/s, record_size: 500 B, keys: {count: 5000}}
faults: [{at: 30 s, kind: machine_loss, target: leader of t-0, duration: 20 s}]
expect:
  - min(produce.stall) > 29.5 s
  - max(produce.stall) < 40 s
