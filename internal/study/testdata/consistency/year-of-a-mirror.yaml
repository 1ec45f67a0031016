# The year's outage outlasts the retention, which empties the backlog of a blocked partition.
scenario: edge-mirror
duration: 10 s
runs: 2
clusters:
  plant: {brokers: 1, controllers: 0, config: {offsets.topic.replication.factor: 1}}
  office: {brokers: 1, controllers: 0, config: {offsets.topic.replication.factor: 1}}
links: [{between: [plant, office], rtt: 40 ms}]
topics:
  - {name: meters, cluster: plant, partitions: 2, replication_factor: 1, config: {retention.ms: 300000, segment.ms: 60000}}
  - {name: meters, cluster: office, partitions: 2, replication_factor: 1, config: {retention.ms: 300000, segment.ms: 60000}}
producers: [{name: gauge, topic: meters, cluster: plant, rate: 200/s, record_size: 200 B}]
consumers:
  - {group: copier, cluster: plant, topics: [meters], framework: connect, members: 1, processing: 0.1 ms, forward: {topic: meters, cluster: office}}
  - {group: board, cluster: office, topics: [meters], members: 1, processing: 0.1 ms}
year: {faults: [{kind: disk_loss, duration: 20 min, process: exponential, each: broker, cluster: plant, mtbf: 8000 h}]}
objectives:
  - durability.acked.nines{period=year} >= 3
