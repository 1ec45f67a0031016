# Even without a fault, a forwarded record waits for linger.ms and for its acknowledgement.
# model: flow
scenario: forwarded-writes-wait-for-their-acks
duration: 20 s
replications: 2
cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 3, replication_factor: 3}, {name: out, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 50/s, record_size: 1 KB}]
consumers: [{group: copier, topics: [events], members: 3, forward: out, processing: {time: 1 ms}}]
expect:
  - min(produce.stall{topic=out}) > 1 ms
  - max(produce.stall{topic=out}) < 1 s
