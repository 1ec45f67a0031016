scenario: generated-5348-34
seed: 5348
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 200/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 2, protocol: eager, commit: before_processing, startup: 4 s, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: slow_downstream, target: member 1 of readers, factor: 13, duration: 12 s}
  - {at: 6 s, kind: network_loss, between: [[broker 1, clients], [broker 2, broker 3, active controller]], loss: 7.8 %, duration: 12 s}
