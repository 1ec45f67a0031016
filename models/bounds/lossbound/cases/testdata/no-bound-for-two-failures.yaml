scenario: no-bound-for-two-failures
cluster: {brokers: 6, controllers: 3, zones: [a, b, c], hardware: i3en.2xlarge, leaders: balanced}
topics: [{name: t, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
duration: 20 min
producers: [{name: p, topic: t, instances: 4, rate: 6000/s, record_size: 1 KiB, partitioner: avoid_under_replicated, config: {acks: 1, max.block.ms: 0}}]
consumers: [{group: g, topics: [t], members: 6, processing: 0.3 ms}]
faults:
  - {at: 5 min, kind: broker_crash, target: random, duration: 10 min}
  - {at: 6 min, kind: broker_crash, target: random, duration: 10 min}
