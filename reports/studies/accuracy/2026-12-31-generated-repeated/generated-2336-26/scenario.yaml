scenario: generated-2336-26
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 100/s, record_size: 200 B, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 2, startup: 4 s, processing: {time: 3 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: members of readers, duration: 12 s}
  - {at: 6 s, kind: controller_crash, target: controller 101, duration: 6 s}
