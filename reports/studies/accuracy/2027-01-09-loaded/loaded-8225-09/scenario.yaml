scenario: loaded-8225-09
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
  - {name: web, topic: clicks, instances: 2, rate: 12000/s, record_size: 100 B, client: java, config: {acks: all, linger.ms: 50, partitioner.availability.timeout.ms: 1000}}
  - {name: checkout, topic: payments, rate: 1000/s, record_size: 200 B, client: java, keys: {count: 10000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: sessions, topics: [clicks], client: franz-go, members: 2, startup: 10 s, processing: 0.117 ms}
  - {group: ledger, topics: [payments], client: java, members: 1, startup: 10 s, processing: 0.6 ms}
faults:
  - {at: 25 s, kind: rolling_restart, duration: 40 s, pause: 40 s}
objectives:
  - max(lag.time) < 1 min
  - max(produce.stall) < 30 s
  - records.lost.acked == 0
