# model: flow
# The members process 20 of 40 records/s for a minute. No record can be older than that minute. A poll outlasts
# its lock of 30 s from 50 records, which a partition has after 15 s. Locks therefore expire only in the last 15 s,
# in which the members process 300 records. Each member then holds up to 50 more.
scenario: share-locks-expire-late-in-a-slowdown
duration: 150 s
runs: 3
cluster: {brokers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 40/s, record_size: 1 KiB, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 12, protocol: share, processing: {time: 0.06 ms, batch: 100}}]
faults: [{at: 30 s, kind: slow_downstream, target: members of g, factor: 10000, duration: 60 s}]
expect:
  - max(lag.time) > 30 s
  - max(lag.time) < 60 s
  - max(records.duplicated.consumed) > 150
  - max(records.duplicated.consumed) < 600
