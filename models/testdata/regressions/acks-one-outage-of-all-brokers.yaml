# A follower that lacks the last records can become the leader after all brokers have crashed.
# With duration=2s and faults.0.at=1900ms, the batch model loses 22 records on average in 60 runs.
# The flow model must be within a factor of 2.
# model: flow
scenario: acks-one-outage-of-all-brokers
duration: 3 min
runs: 60
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: i3en.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 12, rate: 60000/s, record_size: 200 B, config: {acks: 1}}]
faults: [{at: 1 min, kind: broker_crash, target: each, duration: 20 s}]
expect:
  - mean(records.lost.acked) > 11
  - mean(records.lost.acked) < 44
