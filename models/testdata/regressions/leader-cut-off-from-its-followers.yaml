# Broker 1 reaches the controllers and clients, but no other broker. It is not fenced, so no leader
# is elected. Its partitions fall below min.insync.replicas and stall for the whole 10 min, plus a
# reconnection of at most 36 s (socket.connection.setup.timeout.max.ms and its jitter). The producers
# have no keys and avoid long queues, so they do not fill their buffers.
# model: flow
scenario: leader-cut-off-from-its-followers
duration: 3 h
replications: 1
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, instances: 6, rate: 20 MB/s, record_size: 2 KB}]
faults:
  - {at: 1 h, kind: partition, between: [[broker 1], [broker 2, broker 3, broker 4, broker 5, broker 6]], duration: 10 min}
expect:
  - max(produce.stall) >= 600 s
  - max(produce.stall) < 640 s
  - elections.clean == 0
  - records.lost.buffer == 0
  - records.lost.acked == 0
