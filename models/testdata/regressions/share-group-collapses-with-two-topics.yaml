# model: flow
# This is busy-share-group-collapses with its partitions and load divided between two topics. The
# members are as busy as before, so the group collapses too, whichever topic comes first.
scenario: share-group-collapses-with-two-topics
duration: 5 min
replications: 1
cluster: {brokers: 12, controllers: 3, zones: [a, b, c], hardware: m7g.2xlarge, config: {min.insync.replicas: 2}}
topics: [{name: mails, partitions: 2, replication_factor: 3}, {name: jobs, partitions: 22, replication_factor: 3}]
producers:
  - {name: mailer, topic: mails, instances: 4, rate: 50/s, record_size: 2 KiB}
  - {name: api, topic: jobs, instances: 4, rate: 550/s, record_size: 2 KiB}
consumers: [{group: workers, topics: [mails, jobs], protocol: share, members: 130, processing: 200 ms}]
expect:
  - max(lag.time) > 60 s
  - max(records.duplicated.consumed) > 150
