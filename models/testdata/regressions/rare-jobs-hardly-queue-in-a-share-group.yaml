# model: flow
# franz-go sends 128 records in a row to one member, which is then an M/D/1 queue at a load of 0.2. Its waits exceed
# t with a probability of about 0.35 * exp(-2.66 * t / 10 s). The longest of the 1,728 waits in all runs is 24 s,
# and the job adds 10 s.
scenario: rare-jobs-hardly-queue-in-a-share-group
duration: 4 h
runs: 6
cluster: {brokers: 3}
topics: [{name: jobs, partitions: 12, replication_factor: 3}]
producers: [{name: app, topic: jobs, rate: 0.02/s, client: franz-go, record_size: 500 B}]
consumers: [{group: w, topics: [jobs], protocol: share, members: 12, processing: {time: 10 s, batch: 1}}]
expect:
  - max(lag.time) > 20 s
  - max(lag.time) < 50 s
  - max(lag.records) <= 6
