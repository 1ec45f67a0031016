# The crashed member owns no partition, and the group's arrivals are drawn for the whole run. The other members
# keep their usual lag: a record takes 5 ms, and up to 5 s of 20 records/s are uncommitted.
# model: flow
scenario: idle-member-crashes
duration: 50 s
replications: 2
cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 20/s, record_size: 1 KB}]
consumers: [{group: readers, topics: [events], members: 8, protocol: consumer, processing: {time: 5 ms}}]
faults: [{at: 10 s, kind: consumer_crash, target: member 2 of readers, duration: 12 s}]
expect:
  - max(lag.time) > 5 ms
  - max(lag.committed) > 50
