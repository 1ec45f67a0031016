# One consumer handles 9.98 of 10 records/s. The backlog grows by less than chance explains over hours, but for ever.
scenario: slight-overload
runs: 6
duration: 24 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 200 B}]
consumers: [{group: g, topics: [t], members: 4, processing: 100.2 ms}]
objectives: [max(lag.time) < 5 min]
