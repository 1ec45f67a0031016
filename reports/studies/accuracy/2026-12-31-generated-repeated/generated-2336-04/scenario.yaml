scenario: generated-2336-04
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: output, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 3, protocol: consumer, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 0.2 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 3], [active controller]]}
