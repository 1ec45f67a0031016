# Broker 1 stays in the ISR of __consumer_offsets while it is cut off for 200 s, so each commit fails after
# offsets.commit.timeout.ms (5 s). KafkaJS retries an explicit commit (Runner.commitOffsets). Its backoff doubles from
# 0.3 s to at most 30 s, so 15 retries take 38 s + 8 * 30 s, and the first commit blocks until the partition ends.
# Without retries, the consumer would process a record every 5 s, which is twice the traffic.
# model: flow batch
scenario: kafkajs-retries-an-explicit-commit
duration: 4 min
runs: 6
cluster: {brokers: 3, config: {replica.lag.time.max.ms: 300000}}
topics: [{name: pay, partitions: 1, replication_factor: 2, assignment: [[2, 3]], config: {min.insync.replicas: 1}}]
producers: [{name: api, topic: pay, rate: 0.1/s, record_size: 1 KB}]
consumers:
  - group: svc
    topics: [pay]
    client: kafkajs
    members: 1
    processing: 1 ms
    commit: after_each_poll
    config: {retry.retries: 15}
faults: [{at: 10 s, kind: partition, between: [[broker 1], [other brokers]], duration: 200 s}]
expect:
  # The second record arrives after about 20 s, and waits for the other 180 s: 180 s / 2 * 180 s / 240 s = 68 s.
  # The range allows for random arrivals.
  - mean(lag.time) > 50 s
  - mean(lag.time) < 100 s
