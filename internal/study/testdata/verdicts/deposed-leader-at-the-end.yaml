# The cut-off leader acknowledges a third of 20 records/s: 200 until the end, and about 1,000 until the producer's
# metadata is refreshed at 5 minutes. The flow model counts 600 until the end, which is within the limit too.
scenario: deposed-leader-at-the-end
duration: 3 min
cluster: {brokers: 3, controllers: 3, zones: 3, hardware: m7g.large}
topics: [{name: orders, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: orders, rate: 20/s, record_size: 1 KB, keys: {count: 1000}, config: {acks: 1}}]
faults:
  - {at: 150 s, kind: partition, between: [[broker 1], [other brokers, controllers]], duration: 20 min}
objectives: [records.truncated < 800, records.lost.acked < 800]
