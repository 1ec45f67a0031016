scenario: broker-stops
description: A broker is stopped in order for 40 s, and hands its leaderships over first.
duration: 60 s
drain: 60 s
warmup: 5 s
seed: 109
cluster: {brokers: 9, racks: 3, hardware: container}
topics: [{name: t, partitions: 36, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 3, rate: 225/s, record_size: 4 KiB, client: java, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 2 ms, distribution: fixed}, client: java, protocol: cooperative, config: {max.poll.records: 125}}]
faults: [{at: 15 s, kind: broker_stop, target: broker 4, duration: 30 s}]
