scenario: generated-5348-24
seed: 5348
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 1, rate: 100/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: consumer, delivery: at_least_once, startup: 4 s, processing: {time: 0.2 ms}}
faults:
  - {at: 5 s, kind: rolling_restart, target: member 1 of readers, pause: 2 s, duration: 1 s}
  - {at: 11 s, kind: partition, between: [[broker 2], [clients]], duration: 12 s}
