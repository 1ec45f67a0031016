scenario: generated-3106-37
seed: 3106
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.0.2", instances: 2, rate: 50/s, record_size: 10 KiB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 1, delivery: at_most_once, startup: 4 s, processing: {time: 2 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: replace_broker, target: leader of events-0, duration: 6 s}
