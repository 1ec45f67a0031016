scenario: generated-5348-14
seed: 5348
duration: 31 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 1, rate: 100/s, record_size: 10 KiB, config: {enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, startup: 4 s, processing: {time: 0.2 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2]], duration: 18 s}
  - {at: 8 s, kind: partition, between: [[broker 3], [active controller]]}
