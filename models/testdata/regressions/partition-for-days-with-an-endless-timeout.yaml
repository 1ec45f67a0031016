# The sampled incident waited for replica.lag.time.max.ms, simulated three days of traffic and ran out
# of memory. No follower leaves the ISR, so writes stall for the whole partition.
# model: flow
scenario: partition-for-days-with-an-endless-timeout
duration: 4 d
replications: 1
cluster: {brokers: 3, controllers: 3, hardware: i3en.2xlarge, config: {replica.lag.time.max.ms: 2147483647}}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 10/s, record_size: 1 KB, keys: {count: 10000}}]
faults: [{at: 1 h, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 3 d}]
expect:
  - min(produce.stall) > 71 h
  - max(produce.stall) < 73 h
