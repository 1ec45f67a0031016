scenario: generated-5348-32
seed: 5348
duration: 31 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 1, rate: 200/s, record_size: 200 B, config: {enable.idempotence: false, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 2, commit: after_each_poll, startup: 4 s, processing: {time: 1.5 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: clients, delay: 18 ms, jitter: 5 ms, duration: 3 s}
  - {at: 8 s, kind: consumer_stop, target: member 2 of readers, duration: 18 s}
