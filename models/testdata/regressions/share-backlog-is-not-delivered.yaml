# model: flow
# The members could just process the load, so a backlog soon forms. Four polls of 500 then fill a
# partition's window of 2,000, which leaves 4 members * 20/s * 2 partitions = 160/s. The collapse takes
# less than 30 s, so at most 30 s * 2,000/s + 60 s * 160/s = 70,000 of 180,000 records are delivered.
scenario: share-backlog-is-not-delivered
duration: 90 s
drain: 1 s
runs: 2
cluster: {brokers: 3}
topics: [{name: q, partitions: 2, replication_factor: 3}]
producers: [{name: app, topic: q, instances: 2, rate: 2000/s, record_size: 1 KB}]
consumers: [{group: w, protocol: share, topics: [q], members: 100, processing: 50 ms}]
expect:
  - records.delivered > 14000
  - records.delivered < 70000
  - max(lag.time) > 55 s
  - max(lag.time) < 92 s
