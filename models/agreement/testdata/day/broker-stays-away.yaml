scenario: broker-stays-away
description: A broker dies and does not come back. Its partitions lack a copy from the moment at which controllers take it out of the ISR. Readers process at once, and get what has waited as it comes.
duration: 60 s
drain: 60 s
warmup: 5 s
seed: 105
cluster: {brokers: 9, racks: 3, hardware: container}
topics: [{name: t, partitions: 36, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, instances: 3, rate: 225/s, record_size: 4 KiB, client: java, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 0 ms}, client: java, protocol: cooperative}]
faults: [{at: 15 s, kind: broker_crash, target: broker 4}]
