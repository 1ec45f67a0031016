scenario: generated-2336-12
seed: 2336
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 100/s, record_size: 1 KiB, config: {acks: 0}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 2, protocol: eager, startup: 4 s, processing: {time: 3 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: clients, loss: 1.9 %, duration: 3 s}
  - {at: 11 s, kind: network_loss, target: active controller, loss: 4.1 %, duration: 12 s}
