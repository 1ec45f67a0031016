scenario: checked
duration: 5 s
runs: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB, config: {file: app.properties}}]
