scenario: readers-near-their-limit
description: Readers that are busy for 80 % of the time need long to catch up after a broker's death.
duration: 2 min
drain: 60 s
warmup: 5 s
seed: 107
cluster: {brokers: 6, racks: 3, hardware: container}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 2, rate: 150/s, record_size: 4 KiB, client: java, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 32 ms, distribution: fixed}, client: java, protocol: cooperative, config: {max.poll.records: 125}}]
faults: [{at: 15 s, kind: broker_crash, target: broker 3, duration: 40 s}]
