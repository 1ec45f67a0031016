# model: flow
# librdkafka resends its records to the new leader after socket.timeout.ms of 60 s, and the consumers
# have found that leader by then. The old leader appends its own copies when it resumes after 150 s, but
# they are truncated and never count as lag.
scenario: paused-leader-does-not-delay-the-flush
duration: 200 s
runs: 6
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 2}]
producers:
  - {name: app, topic: orders, client: librdkafka, rate: 20/s, instances: 4, record_size: 500 B, keys: {count: 5000}, config: {acks: 1, linger.ms: 20}}
consumers: [{group: billing, topics: [orders], members: 6, processing: {time: 45 ms}}]
faults: [{at: 10 s, kind: broker_pause, target: broker 1, duration: 150 s}]
expect:
  - max(lag.time) > 55 s
  - max(lag.time) < 75 s
