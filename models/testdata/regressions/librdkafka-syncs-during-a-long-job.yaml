# A job of 75 s outlasts the session timeout of 45 s. librdkafka finishes a rebalance in the background,
# so busy members stay in the group. The stop and the return of a member each take at most two cooperative
# rebalances, and one more is allowed for a member that joins late. The group used to rebalance for ever.
# model: batch
scenario: librdkafka-syncs-during-a-long-job
duration: 1 h
runs: 6
cluster: {brokers: 3}
topics: [{name: jobs, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: jobs, rate: 0.02/s, record_size: 1 KiB, keys: {count: 5000}}]
consumers: [{group: workers, topics: [jobs], client: librdkafka, members: 3, protocol: cooperative, processing: 75 s}]
faults: [{at: 15 min, kind: consumer_stop, target: member 1 of workers, duration: 3 min}]
expect:
  - min(rebalances) >= 1
  - max(rebalances) <= 5
