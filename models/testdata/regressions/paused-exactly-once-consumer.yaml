# A paused member keeps its partitions until session.timeout.ms (45 s) expires, less the time since its
# last heartbeat (up to 3 s). The next heartbeats and the rebalance add a few seconds.
# model: flow
scenario: paused-exactly-once-consumer
duration: 3 h
replications: 1
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 3}, {name: u, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 6, rate: 2 MB/s, record_size: 2 KB}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 0.2 ms}, forward: u, delivery: exactly_once}]
faults: [{at: 1 h, kind: consumer_pause, target: member 1 of g, duration: 2 min}]
expect:
  - max(lag.time) > 40 s
  - max(lag.time) < 65 s
  - max(records.duplicated.consumed) < 1
