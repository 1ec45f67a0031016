# A Java consumer that reconnects after its removal fetches before it has found the coordinator again.
# model: flow
scenario: cut-off-java-consumer-processes-a-stale-poll
duration: 3 min
replications: 2
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 40/s, record_size: 500 B, keys: {count: 5000}}]
consumers:
  - {group: java, topics: [events], client: java, members: 2, processing: {time: 10 ms, batch: 500}}
  - {group: kgo, topics: [events], client: franz-go, members: 2, processing: {time: 10 ms, batch: 500}}
faults: [{at: 30 s, kind: partition, between: [[member 1 of java, member 1 of kgo], [rack 1, rack 2, rack 3]], duration: 100 s}]
expect:
  # One partition has about 670 records that the member has not seen, so it processes one full poll again.
  # At most 5 s of its 20 records/s were uncommitted when it was cut off.
  - min(records.duplicated.consumed{group=java}) >= 500
  - max(records.duplicated.consumed{group=java}) <= 610
  # franz-go has given up its partitions, so only the uncommitted records are duplicated.
  - max(records.duplicated.consumed{group=kgo}) <= 110
