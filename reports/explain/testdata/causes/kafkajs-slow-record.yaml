scenario: kafkajs-slow-record
duration: 30 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, rate: 0.5/s, record_size: 200 B, keys: {count: 100}}]
consumers: [{group: g, topics: [a], client: kafkajs, members: 1, processing: 8 s, config: {sessionTimeout: 6000, fromBeginning: true}}]
