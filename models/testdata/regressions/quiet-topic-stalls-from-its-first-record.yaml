# A partition stalls only once it has received a record.
# model: flow
scenario: quiet-topic-stalls-from-its-first-record
duration: 6 min
replications: 60
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, client: java, instances: 1, rate: 0.01/s, record_size: 500 B, keys: {count: 5000}, config: {acks: all}}]
faults: [{at: 30 s, kind: partition, between: [[producer app], [rack 1, rack 2, rack 3]], duration: 20 s}]
expect:
  # A record is sent during the 20 s in one run out of five, and then waits for about half of them.
  - mean(produce.stall) < 8 s
