scenario: generated-20261230-11
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 50/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 3, protocol: cooperative, startup: 4 s, processing: {time: 2 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_stop, target: each, duration: 18 s}
  - {at: 8 s, kind: partition, between: [[broker 2], [clients]], duration: 3 s}
