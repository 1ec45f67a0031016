scenario: generated-5348-31
seed: 5348
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 50/s, record_size: 1 KiB, config: {acks: all, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "2.3.3", members: 1, startup: 4 s, processing: {time: 2 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_crash, target: each}
