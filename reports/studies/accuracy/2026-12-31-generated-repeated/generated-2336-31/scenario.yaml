scenario: generated-2336-31
seed: 2336
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 100/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 1, startup: 4 s, processing: {time: 3 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 2], [clients]], duration: 12 s}
  - {at: 11 s, kind: producer_crash, target: producer app}
