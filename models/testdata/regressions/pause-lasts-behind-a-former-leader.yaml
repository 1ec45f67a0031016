# The remaining member takes over at about 30 s. Its metadata still names broker 1, which was fenced at 14 s but answers
# fetches without records until it rejoins at 65 s. On real Kafka, such pauses lasted as long as the network partition.
# model: batch
scenario: pause-lasts-behind-a-former-leader
duration: 80 s
runs: 4
cluster: {brokers: 3, controllers: 1}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, client: franz-go, rate: 50/s, record_size: 200 B, keys: {count: 100}}]
consumers: [{group: readers, topics: [events], members: 2, processing: 1 ms}]
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [controllers]], duration: 60 s}
  - {at: 30 s, kind: consumer_stop, target: member 1 of readers}
expect:
  - max(rebalance.pause) > 30 s
  - max(rebalance.pause) < 45 s
