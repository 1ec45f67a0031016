# In a third of the runs, broker 2 is the coordinator, and loses the followers of its offsets partition.
# The group then rebalances until the broker has crashed. On real Kafka, partitions had no consumer for 25 s.
scenario: coordinator-is-cut-off
duration: 3 min
runs: 6
cluster:
  brokers: 3
  controllers: 1
  hardware: container
  features: {eligible_leader_replicas: true}
  config: {min.insync.replicas: 2, offsets.topic.num.partitions: 3}
topics: [{name: clicks, partitions: 6, replication_factor: 3}]
producers: [{name: web, topic: clicks, rate: 20/s, record_size: 100 B, config: {acks: 1}}]
consumers: [{group: sessions, topics: [clicks], client: franz-go, members: 2, processing: 1 ms}]
faults:
  - {at: 25 s, kind: partition, between: [[broker 2], [other brokers]], duration: 60 s}
  - {at: 85 s, kind: broker_crash, target: broker 2, duration: 30 s}
objectives:
  - max(lag.time) < 10 min
