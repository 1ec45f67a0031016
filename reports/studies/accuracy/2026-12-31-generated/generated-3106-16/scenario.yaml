scenario: generated-3106-16
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 0, linger.ms: 100, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 1.5 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, between: [[broker 1], [broker 2, broker 3]], delay: 160 ms, duration: 12 s}
