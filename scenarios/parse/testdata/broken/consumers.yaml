scenario: broken
duration: 1 min
warmup: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
consumers:
  - {group: a, topics: [events], processing: {time: 1 ms}}
  - {group: b, topics: [], members: 1, processing: {time: 1 ms}}
  - {group: c, topics: [events], members: 1}
  - {group: d, topics: [events], members: 1, protocol: co-operative, processing: {time: 1 ms}}
  - {group: e, topics: [events], members: 1, commit: never, processing: {time: 1 ms}}
  - {group: f, topics: [events], members: 1, processing: {time: 1 ms, distribution: lognormal}}
  - {group: g, topics: [events], members: 1, processing: {time: 1 ms, p99: 5 ms}}
  - {group: h, topics: [events], members: 1, processing: {time: 1 ms, p99: 5 s, distribution: lognormal}}
