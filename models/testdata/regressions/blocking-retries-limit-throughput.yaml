# A partition that blocks for 5 s on one record in 1,000 processes about 200 records/s. The 24
# partitions therefore process at most 4,800 of the 10,000 records/s, however fast the consumers are.
# model: flow
scenario: blocking-retries-limit-throughput
duration: 1 h
replications: 1
cluster: {brokers: 6, racks: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 6, rate: 10000/s, record_size: 2 KB}]
consumers:
  - {group: readers, topics: [events], members: 6, processing: {time: 0.01 ms, failures: {share: 0.1 %, lasts: 5 s}}}
expect:
  # 5,200 records/s for an hour are 18.7 million; the 17,000 failures vary by 1 %.
  - max(lag.records) > 18000000
  - max(lag.records) < 19500000
