scenario: late-wipe
duration: 1030 s
runs: 1
worst_case: {duration: 20 s}
cluster: {brokers: 1, controllers: 1, config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 1, replication_factor: 1, config: {}}]
producers: [{name: p, topic: t, rate: 3/s, record_size: 100 B}]
consumers: []
faults: [{at: 1000 s, kind: disk_loss, target: broker 1, duration: 5 s}]
