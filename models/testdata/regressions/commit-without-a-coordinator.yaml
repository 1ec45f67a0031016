# A group whose coordinator was broker 1 has none for 5 min. Each commitSync blocks for default.api.timeout.ms
# (ConsumerCoordinator.commitOffsetsSync), so the group processes at most 500 of 3,000 records per minute.
# model: flow batch
scenario: commit-without-a-coordinator
duration: 7 min
runs: 6
cluster: {brokers: 3, config: {offsets.topic.replication.factor: 1}}
topics: [{name: pay, partitions: 3, replication_factor: 3}]
producers: [{name: api, topic: pay, rate: 50/s, record_size: 1 KB, config: {linger.ms: 200}}]
consumers: [{group: svc-*, count: 3, topics: [pay], framework: spring, members: 1, processing: 2 ms}]
faults: [{at: 30 s, kind: broker_crash, target: broker 1, duration: 5 min}]
expect:
  # Five polls cover at most 50 s of the outage.
  - max(lag.time) > 240 s
  - max(lag.time) < 310 s
