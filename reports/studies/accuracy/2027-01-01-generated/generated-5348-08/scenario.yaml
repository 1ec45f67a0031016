scenario: generated-5348-08
seed: 5348
duration: 25 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 200/s, record_size: 1 KiB, config: {acks: 1, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 1, delivery: at_most_once, startup: 4 s, processing: {time: 0.5 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: producer_crash, target: producer app, duration: 3 s}
  - {at: 8 s, kind: network_delay, target: leader of events-0, delay: 17 ms, jitter: 5 ms, duration: 12 s}
