scenario: disks-write-half
description: The disks can write only half of the load, so records are late and dropped.
duration: 6 h
runs: 30
cluster: {brokers: 3, hardware: {profile: m7g.xlarge, disk_write: 10 MB/s, disk_read: 10 MB/s, page_cache: 100 MiB}}
topics: [{name: events, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 20 MB/s, record_size: 20 KB}]
objectives: [p99(produce.latency) < 50 ms, records.lost.buffer == 0]
