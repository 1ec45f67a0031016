# A partition gets a record every 3 min, but its pause ends when the new owner starts to fetch. The
# remaining members learn of the rebalance from their next heartbeat, within 3 s.
# model: batch
scenario: pause-of-a-quiet-topic
duration: 10 min
runs: 2
cluster: {brokers: 3}
topics: [{name: jobs, partitions: 6, replication_factor: 3}]
producers: [{name: crawl, topic: jobs, rate: 2/min, record_size: 1 KiB, keys: {count: 1000000}}]
consumers:
  - {group: java, topics: [jobs], members: 3, processing: 1 ms}
  - {group: kgo, topics: [jobs], members: 3, processing: 1 ms, client: franz-go}
  - {group: rdkafka, topics: [jobs], members: 3, processing: 1 ms, client: librdkafka}
faults:
  - {at: 2 min, kind: consumer_stop, target: member 1 of java}
  - {at: 2 min, kind: consumer_stop, target: member 1 of kgo}
  - {at: 2 min, kind: consumer_stop, target: member 1 of rdkafka}
expect:
  - max(rebalance.pause) > 0 s
  - max(rebalance.pause) < 10 s
