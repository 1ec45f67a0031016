# The records that a saturated leader cannot accept reach the consumers of the other partitions.
# model: flow
scenario: avoided-saturated-leader-overloads-consumers
duration: 10 min
runs: 2
cluster: {brokers: 4, controllers: 3, hardware: {profile: i3en.3xlarge, network: 180 KB/s}}
topics: [{name: t, partitions: 4, replication_factor: 1, assignment: [[1], [1], [1], [2]]}]
producers: [{name: p, topic: t, rate: 80/s, record_size: 4 KB, partitioner: default, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 4, processing: 40 ms, config: {max.poll.records: 20}}]
faults: []
expect:
  # Broker 1 accepts 45 of the 60 records/s of its partitions. The fourth consumer receives 35/s and processes 25/s,
  # which leaves 6,000 records, less those that queue in the producer.
  - max(lag.records) > 5000
  - max(lag.records) < 6500
