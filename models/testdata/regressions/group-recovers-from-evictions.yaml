# During the slowdown a full batch takes 12.5 s, so every member exceeds max.poll.interval.ms and no
# commit succeeds. Afterwards it takes 2.5 s again. The backlog of 180 s x 3,000 = 540,000 records
# then shrinks by at most 24 x 200 - 3,000 = 1,800 records/s, and is gone well before the end.
# model: flow
scenario: group-recovers-from-evictions
duration: 1 h
runs: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 48, replication_factor: 3}]
producers: [{name: api, topic: t, record_size: 1100 B, rate: 3000/s, keys: {count: 2000000}, config: {linger.ms: 200}}]
consumers:
  - group: g
    topics: [t]
    client: librdkafka
    members: 24
    startup: 20 s
    processing: {time: 5 ms, batch: 500}
    config: {enable.auto.commit: false, session.timeout.ms: 6000, max.poll.interval.ms: 6000}
faults:
  - {at: 1 min, kind: slow_downstream, target: members of g, factor: 5, duration: 3 min}
  - {at: 2 min, kind: rolling_restart, target: members of g}
expect:
  - max(lag.time) > 3 min
  - max(lag.time) < 10 min
  - max(lag.records) > 500000
  - max(lag.records) < 600000
  - records.in_flight_at_end == 0
