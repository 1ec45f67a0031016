# A paused broker holds a replica of __consumer_offsets. The consumers wait for their commits, so their
# partitions lag although the leaders are healthy.
# model: flow
scenario: synchronous-commit-waits-for-a-paused-coordinator
duration: 1 min
runs: 12
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 2, replication_factor: 1, assignment: [[2], [3]]}]
producers: [{name: p, topic: t, rate: 100/s, client: java, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], client: java, members: 2, processing: {time: 0.1 ms}, commit: after_each_poll}]
faults: [{at: 10 s, kind: broker_pause, target: broker 1, duration: 40 s}]
expect:
  # In a third of the runs, broker 1 is the coordinator, and a commit waits for request.timeout.ms: 30 s * 100/s.
  - max(lag.records) > 2700
  - max(lag.records) < 3500
