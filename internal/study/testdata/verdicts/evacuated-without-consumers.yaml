scenario: evacuated-without-consumers
duration: 60 s
clusters: {east: {brokers: 3, controllers: 1}, west: {brokers: 3, controllers: 1}}
topics:
  - {name: orders, cluster: east, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 3}}
  - {name: orders, cluster: west, partitions: 3, replication_factor: 3}
producers: [{name: shop, topic: orders, cluster: east, rate: 10/s, record_size: 1 KiB}]
consumers:
  - {group: mirror, cluster: east, topics: [orders], members: 1, processing: 1 ms, forward: {topic: orders, cluster: west}}
  - {group: billing, cluster: east, topics: [orders], members: 1, processing: 1 ms}
faults: [{at: 50 s, kind: evacuation, target: cluster east, to: cluster west}]
objectives: [max(lag.time) < 15 min]
