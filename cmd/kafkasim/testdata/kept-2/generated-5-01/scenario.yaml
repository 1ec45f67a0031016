scenario: generated-5-01
seed: 5
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 1, rate: 100/s, record_size: 1 KiB, sessions: {length: 5 s, every: 1 s}, config: {compression.type: lz4}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: cooperative, framework: streams, windows: {size: 5 s, grace: 2 s}, startup: 4 s, processing: {time: 0.2 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000, auto.commit.interval.ms: 1000}}
faults:
  - {at: 5 s, kind: consumer_pause, target: members of readers, duration: 12 s}
