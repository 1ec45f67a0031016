scenario: generated-3106-20
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: 0, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, protocol: cooperative, delivery: at_least_once, startup: 4 s, processing: {time: 0.4 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_pause, target: leader of events-0}
