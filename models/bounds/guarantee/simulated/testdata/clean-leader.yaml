# The only in-sync replica loses its disk, and is elected again as the last known leader.
scenario: clean-leader
duration: 150 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 1}}]
producers: [{name: p, topic: t, rate: 50/s, record_size: 200 B, config: {acks: all}}]
faults:
  - {at: 10 s, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 70 s}
  - {at: 70 s, kind: disk_loss, target: broker 1, duration: 20 s}
