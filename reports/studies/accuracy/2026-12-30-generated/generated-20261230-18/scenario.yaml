scenario: generated-20261230-18
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 200/s, record_size: 200 B, config: {linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, protocol: eager, commit: before_processing, startup: 4 s, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: controller_crash, target: active controller, duration: 6 s}
