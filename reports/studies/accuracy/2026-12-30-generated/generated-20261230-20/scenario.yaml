scenario: generated-20261230-20
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 100/s, record_size: 200 B, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, protocol: eager, startup: 4 s, processing: {time: 0.2 ms, distribution: exponential}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: follower of events-0, loss: 2.1 %, duration: 12 s}
  - {at: 8 s, kind: producer_crash, target: producer app, duration: 3 s}
