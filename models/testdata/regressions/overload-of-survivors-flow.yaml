# Three brokers send 90 MB/s each: one copy to the follower and two to consumers. While one is down,
# another leads up to two thirds of the partitions and needs more than its 100 MB/s. The producer
# blocks without a time limit, so it loses nothing and catches up after the broker returns.
# model: flow
scenario: overload-of-survivors-flow
duration: 4 h
replications: 1
cluster: {brokers: 3, controllers: 3, hardware: {profile: i3en.2xlarge, network: 100 MB/s}}
topics: [{name: events, assignment: [[1, 2], [2, 3], [3, 1]]}]
producers: [{name: app, topic: events, client: franz-go, rate: 900/s, record_size: 100 KB, keys: {count: 100000}}]
consumers:
  - {group: a, topics: [events], members: 3, processing: {time: 0.1 ms}}
  - {group: b, topics: [events], members: 3, processing: {time: 0.1 ms}}
faults: [{at: 10 min, kind: broker_stop, target: broker 1, duration: 5 min}]
expect:
  - max(produce.latency) > 90 s
  - records.lost.buffer == 0
  - records.in_flight_at_end == 0
