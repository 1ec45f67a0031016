scenario: generated-20261230-08
seed: 20261230
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20, compression.type: gzip}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, delivery: at_most_once, startup: 4 s, processing: {time: 1 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: random, loss: 1.8 %, duration: 3 s}
  - {at: 6 s, kind: slow_downstream, target: clients, factor: 6.1, duration: 12 s}
