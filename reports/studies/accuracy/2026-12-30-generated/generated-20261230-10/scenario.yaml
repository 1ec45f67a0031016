scenario: generated-20261230-10
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 50/s, record_size: 1 KiB, sessions: {length: 5 s, every: 1 s}, config: {acks: 0}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, framework: streams, windows: {session: 6 s, grace: 1 s}, startup: 4 s, processing: {time: 6 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000, auto.commit.interval.ms: 5000}}
faults:
  - {at: 5 s, kind: network_delay, target: clients, delay: 360 ms, jitter: 5 ms, duration: 3 s}
  - {at: 11 s, kind: consumer_stop, target: members of readers, duration: 12 s}
