# model: flow
# The high watermark stalls for 60 to 67 s below the minimum ISR, and then releases about 300 records at
# once. librdkafka's prefetch queue holds 1,000 of them, so it does not back off.
# TestReleasedBacklogRarelyShowsAsLag checks the lag of each run.
scenario: fast-consumers-hide-a-released-backlog
duration: 90 s
runs: 12
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 3}}]
producers: [{name: app, topic: orders, rate: 5/s, record_size: 500 B, keys: {count: 1000}, config: {acks: 1}}]
consumers:
  - {group: java, topics: [orders], members: 1, processing: {time: 0.01 ms}}
  - {group: librdkafka, topics: [orders], client: librdkafka, members: 1, processing: {time: 0.01 ms, batch: 100}, config: {queued.min.messages: 1000}}
  - {group: share, topics: [orders], protocol: share, members: 1, processing: {time: 0.01 ms}}
faults: [{at: 10 s, kind: broker_stop, target: broker 1, duration: 60 s}]
expect:
  - under_min_isr.time > 55 s
