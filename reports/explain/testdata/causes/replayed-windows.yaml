scenario: replayed-windows
duration: 5 min
cluster: {brokers: 3}
topics: [{name: plays, partitions: 6, replication_factor: 3}]
producers: [{name: player, topic: plays, rate: 600/s, record_size: 500 B, sessions: {length: 2 min, every: 20 s}}]
consumers: [{group: history, topics: [plays], members: 3, framework: streams, processing: 0.1 ms, windows: {size: 1 min, grace: 2 s}}]
faults: [{at: 130 s, kind: consumer_crash, target: member 1 of history}]
