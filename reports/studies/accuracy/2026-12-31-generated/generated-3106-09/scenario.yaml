scenario: generated-3106-09
seed: 3106
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
  - {name: output, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 50/s, record_size: 200 B, config: {acks: 1}}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, protocol: cooperative, forward: output, startup: 4 s, processing: {time: 0.4 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: network_loss, target: clients, loss: 6.7 %, duration: 3 s}
