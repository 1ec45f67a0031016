scenario: generated-20261230-37
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 200/s, record_size: 1 KiB, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: cooperative, delivery: at_most_once, startup: 4 s, processing: {time: 0.1 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: clients, delay: 120 ms, jitter: 5 ms, duration: 18 s}
  - {at: 11 s, kind: network_delay, between: [[broker 1, clients], [broker 2, broker 3, active controller]], delay: 74 ms, jitter: 5 ms, duration: 3 s}
