scenario: generated-3106-31
seed: 3106
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.3.3", instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: consumer, commit: before_processing, startup: 4 s, processing: {time: 2 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed}}
faults:
  - {at: 5 s, kind: add_brokers, count: 1}
  - {at: 6 s, kind: partition, between: [[broker 1], [broker 2]], duration: 12 s}
