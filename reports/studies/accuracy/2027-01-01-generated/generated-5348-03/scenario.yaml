scenario: generated-5348-03
seed: 5348
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 100/s, record_size: 1 KiB, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 3, protocol: eager, startup: 4 s, processing: {time: 0.2 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_pause, target: member 1 of readers, duration: 12 s}
