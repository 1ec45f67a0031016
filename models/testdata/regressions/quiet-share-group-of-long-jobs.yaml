# model: flow
# A job of 10 s arrives every 50 s for 6 members, so a job rarely waits. No lock expires, because a
# member takes one job at a time. The lag cannot approach the 54 records of the whole run.
scenario: quiet-share-group-of-long-jobs
duration: 45 min
runs: 6
cluster: {brokers: 3}
topics: [{name: jobs, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: jobs, rate: 0.02/s, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: w, topics: [jobs], protocol: share, members: 6, processing: {time: 10 s, batch: 1}}]
expect:
  - max(lag.records) < 15
  - max(lag.time) < 50 s
  - max(records.duplicated.consumed) < 1
