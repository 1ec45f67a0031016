scenario: generated-2336-40
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 100/s, record_size: 1 KiB, config: {acks: all, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: eager, delivery: at_least_once, startup: 4 s, processing: {time: 3 ms, distribution: exponential}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_stop, target: member 2 of readers}
