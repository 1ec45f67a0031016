# The lost broker holds up all partitions for about 9 s, and those that it led for 30 s. The partitioner can
# avoid the latter only once the others drain, so most of their records wait for over 21 s. They are about
# 6 % of all records. The batch model has a p95 of 18 to 25 s in 16 runs.
# model: flow
scenario: records-without-keys-join-a-stall-early
duration: 50 s
replications: 6
cluster: {brokers: 3, racks: 3, controllers: 1}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 100/s, record_size: 1 KB}]
faults: [{at: 10 s, kind: machine_loss, target: broker 2}]
expect:
  - p95(produce.latency) > 18 s
  - p95(produce.latency) < 25 s
