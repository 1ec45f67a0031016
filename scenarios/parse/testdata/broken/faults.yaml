scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
consumers:
  - {group: g, topics: [events], members: 2, processing: {time: 1 ms}}
faults:
  - {at: 1 min, kind: broker_crash, target: broker 1}
  - {kind: broker_crash, target: broker 1}
  - {at: 1 s, kind: broker_crush, target: broker 1}
  - {at: 1 s, kind: broker_crash}
  - {at: 1 s, kind: broker_crash, target: the leader}
  - {at: 1 s, kind: broker_crash, target: leader of events}
  - {at: 1 s, kind: broker_crash, target: broker one}
  - {at: 1 s, kind: broker_crash, target: member 1 of g}
  - {at: 1 s, kind: broker_crash, target: broker 1, factor: 3, delay: 1 s}
  - {at: 1 s, kind: broker_crash, target: broker 1, duration: 0 s}
  - {at: 1 s, kind: broker_crash, target: broker 1, duration: {exponential: 1 min}}
  - {at: 1 s, kind: slow_disk, target: broker 1}
  - {at: 1 s, kind: slow_disk, target: broker 1, factor: 0.5}
  - {at: 1 s, kind: network_delay, target: broker 1, delay: 1 ms, jitter: 2 ms}
  - {at: 1 s, kind: network_loss, target: broker 1, loss: 120 %}
