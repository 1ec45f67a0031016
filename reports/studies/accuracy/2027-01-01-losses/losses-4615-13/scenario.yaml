scenario: losses-4615-13
description: "Broker 3 is cut off from the other brokers for 16 s; 18 s later, broker 3 shuts down for 2 s."
seed: 4615
duration: 30 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 200/s, record_size: 200 B, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 3], [broker 1, broker 2]], duration: 16 s}
  - {at: 23 s, kind: broker_stop, target: broker 3, duration: 2 s}
