scenario: s
duration: 130 s
warmup: 1 s
drain: 40 s
runs: 2
cluster: {kafka: "3.9", brokers: 3, racks: 3, controllers: 3, hardware: container}
topics: [{name: t, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2, unclean.leader.election.enable: false}}]
producers: [{name: p, topic: t, rate: 5/s, record_size: 100 B, config: {acks: all}}]
faults: [{at: 10 s, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 75 s}, {at: 60 s, kind: disk_loss, target: broker 1, duration: 20 s}]
