scenario: loaded-8225-02
seed: 8225
duration: 190 s
warmup: 15 s
runs: 6
drain: 2 min
cluster: {brokers: 3, controllers: 1, hardware: container, features: {eligible_leader_replicas: true}, config: {min.insync.replicas: 2, offsets.topic.num.partitions: 3}}
topics:
  - {name: clicks, partitions: 12, replication_factor: 3}
  - {name: payments, partitions: 6, replication_factor: 3}
producers:
  - {name: web, topic: clicks, instances: 2, rate: 19000/s, record_size: 100 B, client: java, keys: {count: 100000}, config: {acks: 1, linger.ms: 20}}
  - {name: checkout, topic: payments, rate: 1000/s, record_size: 200 B, client: java, keys: {count: 10000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: sessions, topics: [clicks], client: franz-go, members: 2, startup: 10 s, processing: 0.0684 ms}
  - {group: ledger, topics: [payments], client: java, members: 1, startup: 10 s, processing: 0.7 ms}
faults:
  - {at: 25 s, kind: partition, between: [[broker 1], [other brokers, controllers]], duration: 120 s}
objectives:
  - max(lag.time) < 1 min
  - max(produce.stall) < 30 s
  - records.lost.acked == 0
