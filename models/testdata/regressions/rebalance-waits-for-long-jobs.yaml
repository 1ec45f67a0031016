# Each member is busy half of the time, so about 5 of the other 11 are in the middle of a 5 min job
# when the restarted member joins. An eager rebalance waits for the last of them, for 5/6 x 5 min =
# 250 s on average. TestRebalanceWaitsForLongJobsInBatchModel runs this file in the batch model.
# model: flow
scenario: rebalance-waits-for-long-jobs
duration: 30 min
runs: 4
cluster: {brokers: 3}
topics: [{name: jobs, partitions: 12, replication_factor: 3}]
producers: [{name: crawl, topic: jobs, rate: 1.2/min, record_size: 1 KiB, keys: {count: 1000000}}]
consumers:
  - {group: workers, topics: [jobs], members: 12, processing: 5 min, config: {max.poll.records: 1, max.poll.interval.ms: 3600000}}
faults: [{at: 20 min, kind: consumer_crash, target: member 1 of workers, duration: 10 s}]
expect:
  - max(rebalance.pause) > 150 s
  - max(rebalance.pause) < 400 s
