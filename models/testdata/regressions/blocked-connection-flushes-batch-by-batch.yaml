# A crashed follower blocks the connections to its leader, and with them the leader's other partitions. Their
# records then arrive one batch per round trip, which fast consumers keep up with.
# model: flow
scenario: blocked-connection-flushes-batch-by-batch
duration: 1 min
runs: 8
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 4, replication_factor: 2, assignment: [[1, 2], [1, 3], [1, 3], [1, 3]]}]
producers: [{name: p, topic: t, rate: 200/s, client: java, record_size: 10 KiB, keys: {count: 5000}, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 4, processing: {time: 0.1 ms}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 2, duration: 30 s}]
expect:
  # Each partition has 9 s * 50/s = 450 waiting records. They arrive at less than 1 per millisecond, and a consumer
  # processes 10. The three healthy partitions together would be a lag of 1,350.
  - max(lag.records) < 400
  - max(lag.time) > 5 s
