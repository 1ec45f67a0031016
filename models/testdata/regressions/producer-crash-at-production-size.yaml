# A producer that is down loses everything that is offered to it.
# model: flow
scenario: producer-crash-at-production-size
duration: 3 h
replications: 2
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, instances: 6, rate: 10000/s, record_size: 2 KB}]
consumers: [{group: readers, topics: [events], members: 6, processing: {time: 0.2 ms}}]
faults:
  - {at: 0 s, kind: producer_crash, target: producer app, duration: 1 min}
  - {at: 179 min, kind: producer_crash, target: producer app}
expect:
  # 2 x 60 s x 10,000/s, plus the records of at most linger.ms (5 ms).
  - min(records.lost.client_crash) >= 1200000
  - max(records.lost.client_crash) <= 1200050
  - max(lag.time) < 1 s
