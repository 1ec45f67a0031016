scenario: generated-20261230-38
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: cooperative, commit: before_processing, startup: 4 s, processing: {time: 1 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, between: [[broker 3], [active controller]], delay: 150 ms, jitter: 5 ms, duration: 6 s}
