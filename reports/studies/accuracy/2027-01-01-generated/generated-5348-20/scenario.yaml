scenario: generated-5348-20
seed: 5348
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 200 B, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, delivery: at_least_once, startup: 4 s, processing: {time: 1 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: reassign, to: [1, 2]}
