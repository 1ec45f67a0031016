# Broker 1 leads 4 partitions, and is cut off from its followers for 4 min. It appends records until its ISRs shrink.
# They expire in their producers, but are delivered after 240 s, even if no lag measurement sees them.
# The batch model gives a mean of 63 such phantom records, about 16 for each partition. The limits allow a factor of 1.5.
# model: flow
scenario: appended-records-outlive-their-producers
duration: 6 min
runs: 40
cluster: {brokers: 6, zones: [a, b, c], hardware: m7g.xlarge, config: {min.insync.replicas: 2}}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 4, record_size: 1 KiB, keys: {count: 1000000}, rate: 150/s, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 6, processing: 10 us}]
faults: [{at: 1 min, kind: partition, between: [[broker 1], [other brokers]], duration: 4 min}]
expect:
  - max(delivery.latency) > 235 s
  - mean(records.phantom) > 42
  - mean(records.phantom) < 95
