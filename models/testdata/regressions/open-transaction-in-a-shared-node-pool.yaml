# An exactly-once consumer crashes for good. Its open transaction holds back the consumers of its
# output, which run in the same node pool, until it times out. Nothing is processed twice.
# model: flow
scenario: open-transaction-in-a-shared-node-pool
duration: 1 h
replications: 1
cluster: {brokers: 6, racks: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3}, {name: results, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 1000/s, record_size: 1 KB, keys: {count: 10000}}]
consumers:
  - {group: workers, topics: [events], members: 2, processing: {time: 0.2 ms}, forward: results, delivery: exactly_once, nodes: {members: 4, start: 1 min}}
  - {group: billing, topics: [results], members: 2, processing: {time: 0.2 ms}, config: {isolation.level: read_committed}, nodes: {members: 4, start: 1 min}}
faults: [{at: 20 min, kind: consumer_crash, target: member 1 of workers}]
expect:
  - max(records.duplicated.consumed) == 0
  # transaction.timeout.ms is 60 s, and the coordinator checks every 10 s.
  - max(lag.time{group=billing}) > 58 s
  - max(lag.time{group=billing}) < 75 s
