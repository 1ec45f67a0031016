scenario: generated-2336-16
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 200 B, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 2, commit: before_processing, startup: 4 s, processing: {time: 0.2 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: disk_loss, target: broker 1, duration: 12 s}
