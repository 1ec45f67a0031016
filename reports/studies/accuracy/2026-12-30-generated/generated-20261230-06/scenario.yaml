scenario: generated-20261230-06
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "2.3.3", members: 1, delivery: at_least_once, startup: 4 s, processing: {time: 6 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: remove_broker, target: broker 3}
  - {at: 11 s, kind: network_delay, target: each, delay: 62 ms, duration: 6 s}
