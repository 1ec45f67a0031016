scenario: generated-5348-40
seed: 5348
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 1, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 3, commit: after_each_poll, startup: 4 s, processing: {time: 3 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, between: [[broker 1, clients], [broker 2, broker 3, active controller]], loss: 11 %, duration: 6 s}
