# model: flow
# While broker 3 is down, the restarts of brokers 1 and 2 leave __share_group_state below its minimum ISR
# for about 15 s each. A write of the state then backs off for up to 30 s. Even both stalls in a row end
# within 25 + 15 + 30 s, long before broker 3 returns.
scenario: share-state-backoff-is-not-stretched
duration: 200 s
runs: 6
cluster: {brokers: 3, controllers: 3, config: {min.insync.replicas: 2}}
topics: [{name: jobs, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: jobs, rate: 30/s, record_size: 500 B, keys: {count: 1000}, config: {acks: 1}}]
consumers: [{group: workers, topics: [jobs], protocol: share, members: 6, processing: {time: 10 ms}}]
faults:
  - {at: 10 s, kind: broker_stop, target: broker 3, duration: 150 s}
  - {at: 20 s, kind: rolling_restart, target: each, duration: 5 s, pause: 10 s}
expect:
  - max(lag.time) > 10 s
  - max(lag.time) < 75 s
