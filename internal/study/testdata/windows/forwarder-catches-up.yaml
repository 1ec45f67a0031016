scenario: forwarder-catches-up
duration: 2 d
runs: 6
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 100 ms}]
topics:
  - {name: t, cluster: east, partitions: 2, replication_factor: 3}
  - {name: t, cluster: west, partitions: 2, replication_factor: 3}
producers: [{name: app, topic: t, cluster: east, location: east, rate: 100/s, record_size: 100 B, keys: {count: 1000}}]
consumers:
  - {group: mirror, cluster: east, topics: [t], members: 1, processing: 2 ms, forward: {topic: t, cluster: west}}
  - {group: sink, cluster: west, topics: [t], members: 1, processing: 0.5 ms}
faults: [{at: 3 h, kind: consumer_stop, target: members of mirror, duration: 20 s}]
objectives: ["max(lag.records{group=sink}) < 150"]
