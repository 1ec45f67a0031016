# model: flow
# For the second half of the run, max.message.bytes is below the record size. The brokers reject
# 10,000 records/s for 90 min, which is 54 million.
scenario: oversized-records-flow
duration: 3 h
replications: 2
cluster: {brokers: 6, hardware: m7g.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 6, rate: 10000/s, record_size: 2 KB}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 0.2 ms}}]
faults: [{at: 90 min, kind: config_change, topic: t, config: {max.message.bytes: 1000}}]
expect:
  - records.lost.expired == 54000000
  - records.delivered == 54000000
