scenario: partial-names
duration: 1 min
cluster: {brokers: 3, zones: [a, b, c]}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 100/s, record_size: 1 KB, config: {acks=all}}]
faults: [{at: 10 s, kind: zone_outage, target: zone a}]
objectives: [records.lost == 0]
