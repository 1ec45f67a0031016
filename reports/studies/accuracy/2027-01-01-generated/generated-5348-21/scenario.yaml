scenario: generated-5348-21
seed: 5348
duration: 29 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 1, rate: 100/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, protocol: consumer, startup: 4 s, processing: {time: 1 ms}}
faults:
  - {at: 5 s, kind: reassign, to: [2, 3, 4], throttle: 500 KB/s}
  - {at: 6 s, kind: slow_downstream, target: members of readers, factor: 30, duration: 18 s}
