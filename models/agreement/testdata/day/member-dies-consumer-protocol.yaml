scenario: member-dies-consumer-protocol
description: A member dies and comes back after its session has ended, and another one is closed, in the consumer protocol.
duration: 120 s
drain: 60 s
warmup: 5 s
seed: 119
cluster: {brokers: 6, racks: 3, hardware: container, config: {group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 20000}}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 3, rate: 150/s, record_size: 4 KiB, client: franz-go, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 4, processing: {time: 17.6 ms}, client: franz-go, protocol: consumer}]
faults:
  - {at: 20 s, kind: consumer_crash, target: member 2 of g, duration: 40 s}
  - {at: 90 s, kind: consumer_stop, target: member 3 of g, duration: 10 s}
