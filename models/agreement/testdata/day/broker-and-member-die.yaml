scenario: broker-and-member-die
description: A broker dies, and five seconds later a member that reads from it.
duration: 60 s
drain: 60 s
warmup: 5 s
seed: 105
cluster: {brokers: 9, racks: 3, hardware: container}
topics: [{name: t, partitions: 36, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 3, rate: 225/s, record_size: 4 KiB, client: franz-go, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 16 ms}, client: franz-go, protocol: cooperative, config: {session.timeout.ms: 15000}}]
faults:
  - {at: 15 s, kind: broker_crash, target: broker 5, duration: 35 s}
  - {at: 20 s, kind: consumer_crash, target: member 3 of g}
