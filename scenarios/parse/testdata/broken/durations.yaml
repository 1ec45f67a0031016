scenario: broken
duration: soon
drain: 60
warmup: 10 sec
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 1, replication_factor: 1}
consumers:
  - {group: a, topics: [events], members: 1, processing: {time: 5 m}}
  - {group: b, topics: [events], members: 1, processing: {time: 1 min 2 h}}
  - {group: c, topics: [events], members: 1, processing: {time: -1 ms}}
  - {group: d, topics: [events], members: 1, processing: {time: 1.2.3 ms}}
  - {group: e, topics: [events], members: 1, processing: {time: 0.0001 ns}}
  - {group: f, topics: [events], members: 1, processing: {time: 101 years}}
  - {group: g, topics: [events], members: 1, processing: {time: 40000 d}}
