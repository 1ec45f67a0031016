scenario: buffers-fill
description: Clients buffer 1 MiB each and drop what finds no room while a broker is dead.
duration: 45 s
drain: 60 s
warmup: 5 s
seed: 106
cluster: {brokers: 6, racks: 3, hardware: container}
topics: [{name: t, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, instances: 4, rate: 1200/s, record_size: 1 KiB, client: java, config: {acks: all, buffer.memory: 1048576, max.block.ms: 0}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 4 ms}, client: java, protocol: cooperative}]
faults: [{at: 15 s, kind: broker_crash, target: broker 3, duration: 20 s}]
