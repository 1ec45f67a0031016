scenario: generated-20261230-34
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 3, startup: 4 s, processing: {time: 3 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 3 of readers, duration: 12 s}
  - {at: 8 s, kind: partition, between: [[leader of events-0], [follower of events-0]], duration: 6 s}
