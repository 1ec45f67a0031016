scenario: day-and-year
duration: 20 s
runs: 6
cluster: {brokers: 3, controllers: 3, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 30/s, record_size: 1 KiB, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms}]
faults: [{process: exponential, each: broker, mtbf: 87.6 h, kind: broker_crash, duration: 1 min}]
objectives:
  - max(produce.stall{topic=t}) < 5 s
  - max(produce.stall{period=year, topic=t}) < 5 s
  - durability.acked.nines{period=year} >= 3
