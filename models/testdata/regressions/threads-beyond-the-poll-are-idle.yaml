# A poll of one record keeps one of the four threads busy, so the consumer processes 50 of 100
# records/s. After 2 min it is 6,000 records behind.
# model: flow
scenario: threads-beyond-the-poll-are-idle
duration: 2 min
runs: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 200 B, keys: {count: 10000}}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 20 ms, threads: 4}, config: {max.poll.records: 1}}]
expect:
  - max(lag.records) > 5500
  - max(lag.records) < 6500
