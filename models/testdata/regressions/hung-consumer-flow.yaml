# A hung consumer keeps sending heartbeats, so the session timeout of 10 s never expires. It leaves
# the group after max.poll.interval.ms (40 s). The other consumers find out within a heartbeat (3 s),
# and first reprocess up to 5 s of uncommitted records. The hang itself lasts for 90 s.
# model: flow
scenario: hung-consumer
replications: 1
duration: 2 min
cluster: {brokers: 3}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 60/s, record_size: 1 KB, keys: {count: 10000}}]
consumers:
  - {group: readers, topics: [events], members: 3, processing: 1 ms, config: {session.timeout.ms: 10000, max.poll.interval.ms: 40000}}
faults: [{at: 10 s, kind: consumer_hang, target: member 1 of readers, duration: 90 s}]
expect:
  - max(lag.time) > 38 s
  - max(lag.time) < 52 s
  - max(rebalances) >= 2
  - max(rebalances) <= 3
  - max(records.lost.skipped) == 0
