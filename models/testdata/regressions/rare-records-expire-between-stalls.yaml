# Each partition receives a record every 480 s, which expires after 30 s. A stall lasts longer only if the
# next record arrives by then, which has a probability of 6 %. So the longest stall is one or two timeouts,
# although the outage lasts 150 s. The batch model gives 30 s.
# model: flow
scenario: rare-records-expire-between-stalls
duration: 5 min
replications: 6
cluster: {brokers: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers:
  - {name: p, topic: t, instances: 1, rate: 0.05/s, record_size: 500 B, keys: {count: 5000}, config: {delivery.timeout.ms: 30000, request.timeout.ms: 15000}}
faults: [{at: 1 min, kind: broker_crash, target: each, duration: 150 s}]
expect:
  - mean(produce.stall) > 25 s
  - mean(produce.stall) < 60 s
