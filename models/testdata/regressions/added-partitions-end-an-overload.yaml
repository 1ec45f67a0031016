# Six of twelve consumers are idle and the others cannot keep up, until the topic gets 12 partitions.
# model: flow
scenario: added-partitions-end-an-overload
duration: 3 h
replications: 6
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, instances: 6, rate: 7200/s, record_size: 2 KB}]
consumers: [{group: readers, topics: [events], members: 12, processing: {time: 1 ms}, config: {auto.offset.reset: earliest}}]
faults: [{at: 1 h, kind: add_partitions, topic: events, partitions: 12}]
expect:
  # Six consumers process at most 6,000/s, so the lag grows by 1,200/s for 1 h, and for up to
  # metadata.max.age.ms (5 min) more. 10 % is allowed for the clients' own overhead.
  - max(lag.records) > 4320000
  - max(lag.records) < 5150000
  # Each old partition then drains at 400/s, which takes about 30 min.
  - max(records.in_flight_at_end) == 0
  - max(records.lost.skipped) == 0
  - max(rebalances) == 1
