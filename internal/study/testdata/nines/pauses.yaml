# Only pauses between the session timeout and the request timeout lose records.
scenario: pauses
duration: 365 d
cluster: {brokers: 6, leaders: balanced, controllers: 3, zones: [a, b, c], hardware: i3en.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - {name: p, topic: t, record_size: 1 KiB, instances: 4, rate: 6000/s, partitioner: avoid_under_replicated,
     config: {acks: 1, linger.ms: 20, batch.size: 131072, max.block.ms: 0}}
faults:
  - {process: exponential, each: broker, mtbf: 17520 h, kind: broker_pause, duration: {lognormal: {median: 20 s, p99: 5 min}}}
