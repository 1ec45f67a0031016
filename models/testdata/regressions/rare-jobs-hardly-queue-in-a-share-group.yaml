# model: flow
# Each member gets a job of 10 s every 600 s. About 5 of the 288 jobs find their member busy and lag for 10 to
# 20 s each, so the peak is close to 20 s. A lag of 40 s takes five jobs within 40 s.
scenario: rare-jobs-hardly-queue-in-a-share-group
duration: 4 h
runs: 6
cluster: {brokers: 3}
topics: [{name: jobs, partitions: 12, replication_factor: 3}]
producers: [{name: app, topic: jobs, rate: 0.02/s, client: franz-go, record_size: 64 KiB}]
consumers: [{group: w, topics: [jobs], protocol: share, members: 12, processing: {time: 10 s, batch: 1}}]
expect:
  - max(lag.time) > 15 s
  - max(lag.time) < 40 s
  - max(lag.records) <= 5
