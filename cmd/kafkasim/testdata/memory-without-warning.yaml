# The batch model tracks each of these 15 million records and its copy, which takes over 5 GB.
scenario: memory-without-warning
duration: 5 min
cluster: {brokers: 6, controllers: 3, zones: 3, hardware: i3en.2xlarge}
topics:
  - {name: raw, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: clean, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
producers: [{name: relay, source: outbox, topic: raw, rate: 50000/s, record_size: 200 B, config: {linger.ms: 100, batch.size: 500000}}]
consumers:
  - {group: copy, topics: [raw], members: 6, processing: 0.005 ms, forward: clean}
  - {group: sink, topics: [clean], members: 6, processing: 0.005 ms}
faults: [{at: 20 s, kind: broker_crash, target: broker 1, duration: 20 s}]
