scenario: generated-2336-21
seed: 2336
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 50/s, record_size: 10 KiB, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "2.3.3", members: 1, protocol: eager, commit: before_processing, startup: 4 s, processing: {time: 6 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: reassign, to: [2, 3], throttle: 5 MB/s}
