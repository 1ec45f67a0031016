scenario: loaded-8225-05
seed: 8225
duration: 310 s
warmup: 15 s
runs: 6
drain: 2 min
cluster: {brokers: 3, controllers: 1, hardware: container, features: {eligible_leader_replicas: true}, config: {min.insync.replicas: 2, offsets.topic.num.partitions: 3}}
topics:
  - {name: clicks, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
  - {name: payments, partitions: 6, replication_factor: 3}
producers:
  - {name: web, topic: clicks, instances: 2, rate: 14000/s, record_size: 100 B, client: franz-go, keys: {count: 100000}, config: {acks: 1, linger.ms: 50}}
  - {name: checkout, topic: payments, rate: 1000/s, record_size: 200 B, client: librdkafka, keys: {count: 10000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: sessions, topics: [clicks], client: franz-go, members: 2, startup: 10 s, processing: 0.0857 ms}
  - {group: ledger, topics: [payments], client: java, members: 1, protocol: cooperative, startup: 10 s, processing: 0.85 ms}
faults:
  - {at: 25 s, kind: partition, between: [[broker 2], [other brokers]], duration: 60 s}
  - {at: 85 s, kind: broker_crash, target: broker 2, duration: 180 s}
objectives:
  - max(lag.time) < 1 min
  - max(produce.stall) < 30 s
  - records.lost.acked == 0
