# A restarted broker asks to be unfenced as soon as it is ready. Each step therefore takes about 2 s for the
# permission to shut down, 1 s to exit, 5 s of downtime and 5 s to start, and broker 2 is running at 46 s.
# Its pause at 49 s does not hold up the restart, which stops broker 3 and leaves one in-sync replica.
# model: flow
scenario: rolling-restart-passes-a-broker-that-pauses-later
duration: 3 min
replications: 2
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 30/s, record_size: 1 KiB, keys: {count: 5000}, config: {acks: all}}]
faults:
  - {at: 10 s, kind: rolling_restart, duration: 5 s, pause: 10 s}
  - {at: 49 s, kind: broker_pause, target: broker 2, duration: 60 s}
expect:
  - min(under_min_isr.time) > 10 s
