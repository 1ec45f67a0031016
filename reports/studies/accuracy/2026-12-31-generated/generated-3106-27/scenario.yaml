scenario: generated-3106-27
seed: 3106
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 200/s, record_size: 10 KiB, config: {enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 2, delivery: at_least_once, startup: 4 s, processing: {time: 0.5 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: random, loss: 7.6 %, duration: 3 s}
