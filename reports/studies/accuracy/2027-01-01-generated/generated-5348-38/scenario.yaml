scenario: generated-5348-38
seed: 5348
duration: 17 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 1, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 1, rate: 200/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, startup: 4 s, processing: {time: 1.5 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: clients, loss: 7.1 %, duration: 3 s}
  - {at: 6 s, kind: replace_broker, target: random, duration: 6 s}
