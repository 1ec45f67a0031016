# The records that avoid a slow leader reach the consumers of the other partitions.
# model: flow batch
scenario: avoided-slow-leader-overloads-consumers
duration: 120 s
runs: 2
cluster: {brokers: 4, controllers: 3}
topics: [{name: t, partitions: 4, replication_factor: 1, assignment: [[1], [1], [2], [3]]}]
producers: [{name: p, topic: t, rate: 80/s, record_size: 4 KB, partitioner: avoid_unavailable, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 4, processing: 40 ms, config: {max.poll.records: 20}}]
faults: [{at: 10 s, kind: network_delay, between: [[broker 1], [producer p]], delay: 2 s, duration: 100 s}]
expect:
  # The other two consumers receive up to 40/s and process 25/s, which leaves up to 3,000 records. The slow leader
  # gets its 40/s for 0.5 s of each round trip of 4 s, which removes about 500.
  - max(lag.records) > 2000
  - max(lag.records) < 3200
