scenario: several-clusters
duration: 1 min
clusters: {a: {brokers: 1}, b: {brokers: 1}, c: {brokers: 1}, empty: {brokers: 1}}
topics:
  - {name: events, cluster: a, partitions: 1, replication_factor: 1}
  - {name: events, cluster: b, partitions: 1, replication_factor: 1}
  - {name: events, cluster: c, partitions: 1, replication_factor: 1}
  - {name: only, cluster: a, partitions: 1, replication_factor: 1}
  - {name: many-*, count: 3, cluster: b, partitions: 1, replication_factor: 1}
producers:
  - {name: which, topic: events, cluster: a, rate: 1/s, record_size: 1 KiB, standby: {topic: events, after: 30 s}}
  - {name: same, topic: events, cluster: a, rate: 1/s, record_size: 1 KiB, standby: {topic: only}}
  - {name: many, topic: only, rate: 1/s, record_size: 1 KiB, standby: {topic: many-*}}
  - {name: none, topic: only, rate: 1/s, record_size: 1 KiB, standby: {after: 5}}
  - {name: typo, topic: only, rate: 1/s, record_size: 1 KiB, standby: {topic: evnts}}
consumers:
  - {group: x, topics: [only], members: 1, processing: {time: 1 ms}, forward: {topic: events, cluster: b}}
  - {group: y, topics: [events], cluster: b, members: 1, processing: {time: 1 ms}, forward: only}
  - {group: z, topics: [only], members: 1, processing: {time: 1 ms}, state: {size: 20}, commit: after_each_poll}
  - {group: w, topics: [only], processing: {time: 1 ms}, startup: 5 s, autoscaler: {kind: fixed, min: 2, startup: 6 s}}
faults:
  - {at: 1 s, kind: evacuation, target: a}
  - {at: 1 s, kind: evacuation, target: a, to: a}
  - {at: 1 s, kind: evacuation, target: a, to: empty}
  - {at: 1 s, kind: evacuation, target: b, to: a}
  - {at: 1 s, kind: evacuation, target: a, to: broker 1}
  - {at: 1 s, kind: evacuation, target: broker 1, to: b, cluster: a}
  - {at: 1 s, kind: broker_crash, target: broker 1, cluster: a, to: b}
  - {at: 1 s, kind: rolling_restart, target: members of nobody}
