scenario: broken
duration: 1 min
cluster: {brokers: 3, racks: [a, b, a]}
topics:
  - {name: events, partitions: 1, replication_factor: 1}
  - {name: events, partitions: 2, replication_factor: 1}
producers:
  - {name: app, topic: events, rate: 1/s, record_size: 1 KiB}
  - {name: app, topic: events, rate: 2/s, record_size: 1 KiB}
consumers:
  - {group: g, topics: [events, events], members: 1, processing: {time: 1 ms}}
  - {group: g, topics: [events], members: 1, processing: {time: 1 ms}}
