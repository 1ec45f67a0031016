# Each of the 36 partitions gets 11/s and a consumer handles 20/s, so only one partition each keeps up.
scenario: uneven
duration: 60 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 36, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 400/s, record_size: 100 B, keys: {count: 100000}}]
consumers: [{group: g, topics: [t], members: 14, processing: {time: 50 ms}}]
