# The peak of the example day, with too few consumers for the traffic that avoids a failed broker.
# model: flow
scenario: moved-traffic-at-production-size
duration: 22 min
runs: 2
cluster: {brokers: 9, controllers: 3, zones: [a, b, c], hardware: i3en.3xlarge}
topics:
  - name: events
    partitions: 180
    replication_factor: 3
    # Prefer availability: one replica is enough to write, and any replica may become the leader.
    config: {min.insync.replicas: 1, unclean.leader.election.enable: true, retention.ms: 21600000}
producers:
  - name: playback
    topic: events
    instances: 40
    rate: 400000/s
    record_size: 500 B
    partitioner: avoid_under_replicated
    # Never block the application: drop records once the buffer of 32 MiB is full.
    config: {acks: 1, linger.ms: 20, buffer.memory: 33554432, max.block.ms: 0}
consumers:
  - group: history
    topics: [events]
    processing: 0.2 ms # per record
    protocol: cooperative
    members: 134
    autoscaler: {kind: target_tracking, metric: records_per_second, target: 3000/s, min: 24, max: 180}
faults: # Broker 1 is cut off from its followers, its ISRs shrink to itself, and then it crashes.
  - {at: 30 s, kind: partition, duration: 1 min,
     between: [[broker 1], [broker 2, broker 3, broker 5, broker 6, broker 8, broker 9]]}
  - {at: 90 s, kind: broker_crash, target: broker 1, duration: 10 min}
expect:
  # One run of the batch model, which takes 10 CPU minutes, had 367 s and 34 million records. The range is a factor of 1.25.
  - max(lag.time) > 294 s
  - max(lag.time) < 459 s
