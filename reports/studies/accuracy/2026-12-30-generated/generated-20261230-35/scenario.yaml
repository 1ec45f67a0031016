scenario: generated-20261230-35
seed: 20261230
duration: 35 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 1, rate: 50/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 3, protocol: cooperative, startup: 4 s, processing: {time: 0.4 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: controller_crash, target: controller 101, duration: 6 s}
  - {at: 6 s, kind: rolling_restart, target: member 1 of readers, pause: 2 s, duration: 1 s}
