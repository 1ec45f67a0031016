# Consumers reach two of three leaders but not their coordinator. Java keeps consuming without commits,
# while franz-go and librdkafka give up their partitions after the session timeout.
# model: flow
scenario: clients-without-a-coordinator
duration: 4 min
replications: 6
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge, config: {offsets.topic.num.partitions: 1}}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 30/s, record_size: 500 B, keys: {count: 5000}}]
consumers:
  - {group: java, topics: [events], client: java, members: 2, processing: {time: 2 ms}}
  - {group: kgo, topics: [events], client: franz-go, members: 2, processing: {time: 2 ms}}
  - {group: rdkafka, topics: [events], client: librdkafka, members: 2, processing: {time: 2 ms}}
  - {group: rdkafka-sync, topics: [events], client: librdkafka, members: 2, processing: {time: 2 ms}, commit: after_each_poll}
faults: [{at: 30 s, kind: partition, between: [[broker 1], [clients]], duration: 150 s}]
expect:
  # Broker 1 is the coordinator in some of the runs. The other brokers lead 20 records/s: 3,000 records in
  # the outage, and 900 in a session of 45 s. Up to 150 records were uncommitted before.
  - max(records.duplicated.consumed{group=java}) > 2800
  - max(records.duplicated.consumed{group=kgo}) > 800
  - max(records.duplicated.consumed{group=kgo}) < 1200
  - max(records.duplicated.consumed{group=rdkafka}) < 1200
  # Its first commit blocks for socket.timeout.ms, which is longer than the session.
  - max(records.duplicated.consumed{group=rdkafka-sync}) < 50
