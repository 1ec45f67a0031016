scenario: generated-3106-33
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: output, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, protocol: consumer, forward: output, startup: 4 s, processing: {time: 3 ms, distribution: exponential}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2]], duration: 12 s}
