scenario: lasting-config-change
duration: 600 s
runs: 2
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, record_size: 4 KiB, rate: 20/s, config: {acks: all}}]
faults: [{at: 10 s, kind: config_change, topic: t, config: {max.message.bytes: 1000}, duration: 5 s}]
