# A group that both forwards records and uses a retry topic was rejected. A tenth of the 3.6 million
# records fail twice and are dead-lettered, so they do not reach the second group. That group skips
# a tenth of the remaining 3.24 million. The bounds are more than ten standard deviations wide.
scenario: forwarding-group-with-a-retry-topic
duration: 1 h
replications: 1
cluster: {brokers: 6, racks: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3}, {name: results, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 1000/s, record_size: 1 KB}]
consumers:
  - group: workers
    topics: [events]
    members: 2
    forward: results
    framework: connect
    delivery: exactly_once
    processing: {time: 0.2 ms, failures: {share: 10 %, lasts: forever}, on_failure: retry_topic, retries: {after: [10 s], then: dead_letter}}
  - {group: billing, topics: [results], members: 2, processing: {time: 0.2 ms, failures: {share: 10 %, lasts: forever}, on_failure: skip}}
expect:
  - max(records.dead_lettered) > 350000
  - max(records.dead_lettered) < 370000
  - max(records.lost.skipped) > 317000
  - max(records.lost.skipped) < 331000
