scenario: generated-20261230-27
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 200/s, record_size: 200 B, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: consumer, startup: 4 s, processing: {time: 0.5 ms}}
faults:
  - {at: 5 s, kind: network_loss, target: clients, loss: 19 %, duration: 12 s}
