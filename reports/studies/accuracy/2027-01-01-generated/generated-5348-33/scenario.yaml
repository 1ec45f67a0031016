scenario: generated-5348-33
seed: 5348
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 50/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 2, commit: after_each_poll, startup: 4 s, processing: {time: 0.4 ms, distribution: exponential}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: config_change, config: {unclean.leader.election.enable: true}, topic: events}
  - {at: 6 s, kind: network_loss, target: clients, loss: 1.3 %, duration: 3 s}
