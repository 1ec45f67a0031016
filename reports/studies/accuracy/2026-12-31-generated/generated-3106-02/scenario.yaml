scenario: generated-3106-02
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "3.0.13", instances: 2, rate: 100/s, record_size: 1 KiB, config: {acks: all, linger.ms: 100, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, startup: 4 s, processing: {time: 3 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: disk_loss, target: random, duration: 18 s}
