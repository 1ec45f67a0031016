scenario: generated-3106-10
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, protocol: cooperative, startup: 4 s, processing: {time: 0.2 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 1 of readers, duration: 12 s}
