scenario: generated-5348-22
seed: 5348
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 200 B, config: {compression.type: gzip, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, startup: 4 s, processing: {time: 0.2 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_pause, target: member 1 of readers, duration: 18 s}
  - {at: 6 s, kind: slow_downstream, target: members of readers, factor: 5.5, duration: 6 s}
