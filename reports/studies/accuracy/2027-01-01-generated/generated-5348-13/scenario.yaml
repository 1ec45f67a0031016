scenario: generated-5348-13
seed: 5348
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "3.0.13", instances: 2, rate: 200/s, record_size: 10 KiB, sessions: {length: 5 s, every: 1 s}}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, framework: streams, windows: {session: 6 s, grace: 1 s}, startup: 4 s, processing: {time: 0.5 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000, auto.commit.interval.ms: 5000}}
faults:
  - {at: 5 s, kind: consumer_stop, target: members of readers}
