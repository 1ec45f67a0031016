# Fast consumers process the backlog of a paused leader while the producer is still sending it.
# model: flow
scenario: fast-consumers-keep-up-with-a-flush
duration: 6 min
replications: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, client: java, instances: 1, rate: 600/s, record_size: 2 KiB, keys: {count: 5000}, config: {acks: all}}]
consumers: [{group: readers, topics: [events], client: java, members: 6, processing: {time: 0.05 ms}}]
faults: [{at: 40 s, kind: broker_pause, target: broker 1, duration: 60 s}]
expect:
  # About 6,000 records wait for request.timeout.ms. They arrive in batches of 7, one per partition and
  # replication round trip of at least 1 ms, and a consumer processes 20 records per millisecond.
  - max(lag.records) < 600
  - max(lag.time) > 25 s
