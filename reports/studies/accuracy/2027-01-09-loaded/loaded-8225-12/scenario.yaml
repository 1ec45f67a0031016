scenario: loaded-8225-12
seed: 8225
duration: 310 s
warmup: 15 s
runs: 6
drain: 2 min
cluster: {brokers: 3, controllers: 1, hardware: container, features: {eligible_leader_replicas: true}, config: {min.insync.replicas: 2, offsets.topic.num.partitions: 3}}
topics:
  - {name: clicks, partitions: 12, replication_factor: 3}
  - {name: payments, partitions: 6, replication_factor: 3}
producers:
  - {name: web, topic: clicks, instances: 2, rate: 13000/s, record_size: 100 B, client: java, config: {acks: all, linger.ms: 20, partitioner.availability.timeout.ms: 1000}}
  - {name: checkout, topic: payments, rate: 1000/s, record_size: 200 B, client: java, keys: {count: 10000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: sessions, topics: [clicks], client: java, members: 2, protocol: cooperative, startup: 10 s, processing: 0.123 ms}
  - {group: ledger, topics: [payments], client: java, members: 1, protocol: cooperative, startup: 10 s, processing: 0.6 ms}
objectives:
  - max(lag.time) < 1 min
  - max(produce.stall) < 30 s
  - records.lost.acked == 0
