# Two producers with acks=1 lose acknowledged records in different topics when a rack fails.
# Expected: one fix changes both producers, and a run with its flags loses nothing. The Lost and Why
# lines name both topics.
scenario: two-producers
duration: 10 min
cluster: {brokers: 9, racks: 3, controllers: 3, hardware: m6i.xlarge}
topics:
  - {name: a, partitions: 48, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: b, partitions: 36, replication_factor: 2}
producers:
  - {name: web, topic: a, rate: 40 MB/s, record_size: 800 B, instances: 30, config: {acks: 1}}
  - {name: logs, topic: b, rate: 25 MB/s, record_size: 500 B, instances: 60, config: {acks: 1, linger.ms: 100}}
faults: [{at: 2 min, kind: rack_loss, target: rack 1, duration: 5 min}]
objectives: [records.lost.acked == 0]
