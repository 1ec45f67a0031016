scenario: generated-5348-06
seed: 5348
duration: 31 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, protocol: cooperative, startup: 4 s, processing: {time: 6 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: clients, loss: 4.7 %, duration: 3 s}
  - {at: 8 s, kind: network_loss, target: controller 101, loss: 16 %, duration: 18 s}
