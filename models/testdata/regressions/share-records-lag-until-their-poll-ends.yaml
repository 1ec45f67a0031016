# model: flow
# The only member returns after 30 s to a backlog of about 300 records, and polls them all. The poll takes 15 s, in which
# 150 more arrive. Without the records of the poll in progress, the peak would be the backlog of 300.
scenario: share-records-lag-until-their-poll-ends
duration: 150 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 10/s, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 1, protocol: share, processing: 50 ms}]
faults: [{at: 20 s, kind: consumer_stop, target: member 1 of g, duration: 30 s}]
expect:
  - max(lag.records) > 420
  - max(lag.records) < 600
