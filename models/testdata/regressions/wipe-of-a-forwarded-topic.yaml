# Broker 1 has the only replica of each output topic, and is wiped after 60 s x 10/s = 600 records of
# each producer, give or take 100 (four standard deviations). They count as truncated under their
# origin, whether or not a group has read the output.
# model: batch flow
scenario: wipe-of-a-forwarded-topic
duration: 100 s
runs: 1
cluster: {brokers: 3, controllers: 3, logs: empty}
topics:
  - {name: a, partitions: 1, replication_factor: 3}
  - {name: b, partitions: 1, replication_factor: 3}
  - {name: unread, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: read, partitions: 1, replication_factor: 1, assignment: [[1]]}
producers:
  - {name: p, topic: a, rate: 10/s, record_size: 100 B}
  - {name: q, topic: b, rate: 10/s, record_size: 100 B}
consumers:
  - {group: f, topics: [a], members: 1, processing: 1 ms, forward: unread}
  - {group: g, topics: [b], members: 1, processing: 1 ms, forward: read}
  - {group: reader, topics: [read], members: 1, processing: 1 ms}
faults: [{at: 60 s, kind: disk_loss, target: broker 1, duration: 10 s}]
expect:
  - "min(records.truncated{topic=a}) >= 500"
  - "max(records.truncated{topic=a}) <= 700"
  - "min(records.truncated{topic=b}) >= 500"
  - "max(records.truncated{topic=b}) <= 700"
