# The second cluster's disks write 10 MB/s. For 10 min the group has 20 MB/s to forward, so it falls
# 6 million records behind and loses none. The last record of the burst waits for 10 min.
# model: flow
scenario: overload-slows-forwarding-flow
duration: 2 h
replications: 1
clusters:
  front: {brokers: 3, hardware: i3en.2xlarge}
  back: {brokers: 3, hardware: {profile: i3en.2xlarge, disk_write: 10 MB/s, page_cache: 100 MB}}
topics:
  - {name: events, cluster: front, partitions: 12, replication_factor: 3}
  - {name: copy, cluster: back, partitions: 12, replication_factor: 3}
producers:
  - name: app
    topic: events
    rate: {shape: steps, steps: [{at: 0 s, rate: 5k/s}, {at: 10 min, rate: 20k/s}, {at: 20 min, rate: 5k/s}]}
    record_size: 1 KB
consumers: [{group: router, topics: [events], members: 12, processing: {time: 0.1 ms}, forward: copy}]
expect:
  - max(lag.records) > 5700000
  - max(lag.records) < 6300000
  - max(lag.time) > 9 min
  - max(lag.time) < 11 min
  - records.lost.buffer == 0
  - records.in_flight_at_end == 0
