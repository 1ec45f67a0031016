# A new group with auto.offset.reset=none has no position to start from.
# model: flow
scenario: group-without-offsets-reads-nothing
duration: 1 h
replications: 1
cluster: {brokers: 6, racks: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 6, rate: 200/s, record_size: 2 KB}]
consumers: [{group: readers, topics: [events], members: 6, processing: {time: 1 ms}, config: {auto.offset.reset: none}}]
expect:
  - max(records.delivered) == 0
  - min(records.in_flight_at_end) == 720000
