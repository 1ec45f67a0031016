# A rolling restart does not stop its next broker while that one is down.
# model: flow
scenario: rolling-restart-waits-for-a-stopped-broker
duration: 6 min
replications: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, instances: 2, rate: 60/s, record_size: 1 KiB, keys: {count: 5000}, config: {acks: all}}]
faults:
  - {at: 20 s, kind: broker_stop, target: broker 1, duration: 150 s}
  - {at: 30 s, kind: rolling_restart, duration: 10 s, pause: 10 s}
expect:
  # The restart begins when broker 1 is back, so two replicas are always in sync. Stopping broker 2 any
  # earlier would stall writes for more than 10 s.
  - max(produce.stall) < 5 s
