scenario: window-skipped-for-old-data
duration: 6 h
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m8g.xlarge, logs: empty}
topics: [{name: clicks, partitions: 12, replication_factor: 3}]
producers: [{name: web, topic: clicks, instances: 3, rate: 40000/s, record_size: 400 B, config: {linger.ms: 100, batch.size: 262144}}]
consumers: [{group: etl, topics: [clicks], members: 4, processing: 40 us}]
faults: [{at: 3 h, kind: disk_loss, target: broker 2, duration: 60 s}]
