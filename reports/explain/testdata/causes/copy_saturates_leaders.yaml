scenario: new-broker
duration: 4 h
runs: 6
cluster: {brokers: 3, zones: 3, logs: full, hardware: {profile: m5.4xlarge, disk_write: 250 MB/s, disk_read: 250 MB/s}, config: {num.replica.fetchers: 4}}
topics: [{name: events, partitions: 36, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 3600000}}]
producers: [{name: app, topic: events, instances: 12, record_size: 4 KB, rate: 150 MB/s, config: {linger.ms: 20, batch.size: 262144}}]
faults: [{at: 20 min, kind: replace_broker, target: broker 2, duration: 10 min}]
objectives: [p99(produce.latency) < 200 ms]
