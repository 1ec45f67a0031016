scenario: mid
duration: 6 h
drain: 30 s
cluster: {brokers: 12, controllers: 3, racks: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 120, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, client: java, instances: 10, rate: 30000/s, record_size: 500 B, keys: none, config: {acks: all, linger.ms: 50, batch.size: 65536, max.block.ms: 1000}}]
consumers: [{group: g, topics: [t], client: java, members: 40, protocol: cooperative, processing: {time: 0.8 ms}, config: {max.poll.records: 500}}]
faults: [{at: 3 h, kind: slow_downstream, target: members of g, duration: 30 s, factor: 3}]
objectives: [max(lag.time) < 18 s]
