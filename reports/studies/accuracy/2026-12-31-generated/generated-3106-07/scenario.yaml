scenario: generated-3106-07
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 10 KiB, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, protocol: eager, delivery: at_most_once, startup: 4 s, processing: {time: 6 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 1 of readers, duration: 6 s}
  - {at: 11 s, kind: controller_crash, target: controller 101, duration: 12 s}
