# __consumer_offsets is below its minimum ISR for 2 min, while the topic stays available. kafka-python 3 gives up a
# commit after request_timeout_ms (commit_offsets_sync), and the next poll has room for the 300 records of those 30 s.
# A commit that is retried without limit would cause a lag of 2 min.
# model: flow batch
scenario: kafka-python-commit-gives-up
duration: 160 s
runs: 6
cluster: {brokers: 3, config: {min.insync.replicas: 3}}
topics: [{name: pay, partitions: 1, replication_factor: 2, assignment: [[2, 3]], config: {min.insync.replicas: 1}}]
producers: [{name: api, topic: pay, rate: 10/s, record_size: 1 KB}]
consumers:
  - group: svc
    topics: [pay]
    client: kafka-python
    members: 1
    processing: 1 ms
    commit: after_each_poll
    config: {request_timeout_ms: 30000}
faults: [{at: 10 s, kind: broker_stop, target: broker 1, duration: 2 min}]
expect:
  # One timeout, less the interval at which the lag is sampled.
  - max(lag.time) > 20 s
  # Two timeouts if a poll returns a fetch that was answered before the commit, and a margin of half a timeout.
  - max(lag.time) < 75 s
