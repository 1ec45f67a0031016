# The brokers reject every record, so none lags or waits.
scenario: all-records-rejected
duration: 24 h
runs: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 2 MiB, config: {max.request.size: 5000000}}]
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms}]
objectives: [max(lag.time) < 1 min, max(produce.stall) < 30 s]
