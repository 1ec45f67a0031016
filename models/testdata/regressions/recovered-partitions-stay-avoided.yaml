# A Java producer returns to a partition that had no leader only after its next metadata refresh.
# model: flow batch
scenario: recovered-partitions-stay-avoided
duration: 150 s
runs: 2
cluster: {brokers: 4, controllers: 3}
topics: [{name: t, partitions: 4, replication_factor: 1, assignment: [[1], [1], [2], [3]]}]
producers: [{name: p, topic: t, rate: 80/s, record_size: 4 KB, partitioner: default, config: {acks: 1, metadata.max.age.ms: 100000, request.timeout.ms: 5000, delivery.timeout.ms: 10000}}]
consumers: [{group: g, topics: [t], members: 4, processing: 40 ms, config: {max.poll.records: 20}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 1, duration: 40 s}]
expect:
  # The last waiting record expires at about 30 s, and the next refresh is at 130 s. For about 115 s, the other two
  # consumers receive 40/s and process 25/s, which leaves 3,450 records. The outage alone would leave 1,200.
  - max(lag.records) > 2900
  - max(lag.records) < 4000
