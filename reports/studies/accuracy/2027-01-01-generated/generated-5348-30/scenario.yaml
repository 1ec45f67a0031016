scenario: generated-5348-30
seed: 5348
duration: 17 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 10 KiB, config: {acks: 1, linger.ms: 100, enable.idempotence: false, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: cooperative, startup: 4 s, processing: {time: 2 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 6 s}
  - {at: 6 s, kind: network_loss, target: clients, loss: 2 %, duration: 6 s}
