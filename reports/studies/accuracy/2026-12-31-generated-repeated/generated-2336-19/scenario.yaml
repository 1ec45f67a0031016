scenario: generated-2336-19
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 100/s, record_size: 200 B, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, startup: 4 s, processing: {time: 3 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: producer_crash, target: producer app, duration: 12 s}
  - {at: 11 s, kind: add_brokers, count: 1}
