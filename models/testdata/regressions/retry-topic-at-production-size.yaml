# Records that never succeed pass through the retry topic and become dead letters, without any lag.
# model: flow
scenario: retry-topic-at-production-size
duration: 3 h
replications: 1
cluster: {brokers: 6, racks: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 6, rate: 10000/s, record_size: 2 KB}]
consumers:
  - group: readers
    topics: [events]
    members: 6
    processing:
      time: 0.2 ms
      failures: {share: 0.1 %, lasts: forever}
      on_failure: retry_topic
      retries: {after: [10 s, 20 s], then: dead_letter}
expect:
  # 0.1 % of 108 million records, with a standard deviation of 330.
  - min(records.dead_lettered) > 106000
  - max(records.dead_lettered) < 110000
  - min(records.out_of_order) > 106000
  - max(delivery.latency) > 30 s
  - max(lag.time) < 1 s
