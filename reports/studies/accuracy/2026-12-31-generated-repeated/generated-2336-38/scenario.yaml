scenario: generated-2336-38
seed: 2336
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 100/s, record_size: 1 KiB, config: {request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, startup: 4 s, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_pause, target: each, duration: 18 s}
