# Broker 4 is on neither side, so its partitions stay fully replicated. Broker 1 gets 20 records/s until the ISR has
# shrunk after 30 to 45 s and the producer has refreshed its metadata, instead of 5,800 records in all.
# model: flow batch
scenario: partitioner-avoids-a-partly-cut-off-leader
duration: 6 min
runs: 2
cluster: {brokers: 6, controllers: 3, zones: [a, b, c], leaders: balanced}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}]
producers: [{name: p, topic: t, rate: 120/s, record_size: 1 KiB, partitioner: avoid_under_replicated, config: {acks: 1, linger.ms: 20, metadata.max.age.ms: 10000}}]
faults:
  - {at: 10 s, kind: partition, between: [[broker 1], [broker 2, broker 3, broker 5, broker 6]], duration: 5 min}
  - {at: 5 min, kind: broker_crash, target: broker 1, duration: 30 s}
expect:
  - min(records.truncated) > 400
  - max(records.truncated) < 1500
