# The instances of a cut-off producer reconnect at different times, and consumers drain in between.
# model: flow
scenario: cut-off-instances-reconnect-one-by-one
duration: 6 min
replications: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, client: java, instances: 8, rate: 200/s, record_size: 500 B, keys: {count: 5000}, config: {acks: all}}]
consumers: [{group: readers, topics: [events], client: java, members: 6, processing: {time: 1 ms}}]
faults: [{at: 30 s, kind: partition, between: [[producer app], [rack 1, rack 2, rack 3]], duration: 100 s}]
expect:
  # 20,000 records wait, on 24 connections. Their attempts to reconnect are spread over more than 10 s, and
  # the group processes 6,000 records/s. One connection brings about 800 records.
  - max(lag.records) > 800
  - max(lag.records) < 10000
