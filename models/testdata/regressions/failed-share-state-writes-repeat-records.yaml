# model: flow
# __share_group_state is below its minimum ISR for 300 s. Each acknowledgement fails after 30 s of backoffs, so each
# of 6 members processes a record every 31 s. Four of five deliveries are repeats: 6 × 300 / 31 × 0.8 = 46.
scenario: failed-share-state-writes-repeat-records
duration: 8 min
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 1, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 1}}]
producers: [{name: app, topic: t, rate: 2/s, record_size: 500 B}]
consumers:
  - {group: workers, protocol: share, topics: [t], members: 6, processing: {time: 1 s}, config: {max.poll.records: 1, share.acquire.mode: record_limit}}
faults:
  - {at: 10 s, kind: broker_stop, target: broker 2, duration: 320 s}
  - {at: 30 s, kind: broker_stop, target: broker 3, duration: 300 s}
expect:
  - records.duplicated.consumed > 30
  - records.duplicated.consumed < 70
