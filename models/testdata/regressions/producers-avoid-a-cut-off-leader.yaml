# With avoid_under_replicated, a leader that is cut off from its followers stops receiving records.
# model: flow
scenario: producers-avoid-a-cut-off-leader
duration: 12 min
runs: 2
cluster: {brokers: 6, controllers: 3, zones: [a, b, c], hardware: i3en.2xlarge, leaders: balanced}
topics: [{name: plays, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}]
producers: [{name: api, topic: plays, rate: 120/s, record_size: 1 KiB, partitioner: avoid_under_replicated, config: {acks: 1, linger.ms: 20, metadata.max.age.ms: 10000}}]
consumers: [{group: history, topics: [plays], members: 2, processing: {time: 0.3 ms}}]
faults:
  - {at: 1 min, kind: partition, between: [[broker 1], [broker 2, broker 3, broker 4, broker 5, broker 6]], duration: 10 min}
  - {at: 10 min, kind: disk_loss, target: broker 1, duration: 1 min}
expect:
  # The ISR shrinks after 30 to 45 s, and the producer learns that within 10 s. Until then, the broker receives
  # 20 records/s, or up to twice as many once the partitions that it follows are avoided. All 540 s would be 10,800.
  - min(records.lost.acked) > 500
  - max(records.lost.acked) < 1600
