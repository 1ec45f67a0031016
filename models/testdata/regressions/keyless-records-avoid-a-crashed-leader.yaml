# The adaptive partitioner steers records away from the partitions of a crashed leader.
# model: flow
scenario: keyless-records-avoid-a-crashed-leader
duration: 2 min
replications: 3
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics:
  - {name: events, partitions: 3, replication_factor: 2, assignment: [[1, 2], [3, 4], [5, 6]], config: {min.insync.replicas: 1}}
producers: [{name: app, topic: events, client: java, instances: 2, rate: 600/s, record_size: 10 KiB, keys: none, config: {acks: all}}]
consumers: [{group: readers, topics: [events], client: java, members: 3, processing: {time: 1 ms}}]
faults: [{at: 40 s, kind: broker_crash, target: broker 1, duration: 60 s}]
expect:
  # With an even share, 200 records/s would wait for the failover of at least 7 s. A queue of n batches has
  # a weight of 1 against n + 1 for each of the two others, so it grows only with the square root of time.
  - max(lag.records) < 500
  - max(lag.time) > 6 s
