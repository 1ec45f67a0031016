scenario: generated-2336-08
seed: 2336
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 1 KiB, config: {linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: cooperative, commit: after_each_poll, startup: 4 s, processing: {time: 0.2 ms, distribution: exponential}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: follower of events-0, loss: 5.8 %, duration: 6 s}
