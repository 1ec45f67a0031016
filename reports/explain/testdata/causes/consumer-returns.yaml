# A consumer stops and starts again. The longest lag comes from the rebalance when it rejoins.
scenario: consumer-returns
duration: 40 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 200/s, record_size: 100 B, keys: {count: 1000}}]
consumers: [{group: g, topics: [t], members: 4, protocol: cooperative, processing: {time: 1 ms}}]
faults: [{at: 10 s, kind: consumer_stop, target: member 1 of g, duration: 10 s}]
