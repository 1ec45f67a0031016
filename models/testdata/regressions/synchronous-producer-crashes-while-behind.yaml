# The application asks for few records, but the instances are behind after the pause of the leader. Each of
# the 10 then holds a record for linger.ms, which is nearly all of its cycle, and loses it in the crash.
# model: flow
scenario: synchronous-producer-crashes-while-behind
duration: 30 s
replications: 2
cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 1, replication_factor: 3}]
producers:
  - {name: app, topic: events, instances: 10, rate: 30/s, record_size: 1 KB, arrivals: after_ack, config: {linger.ms: 100}}
faults:
  - {at: 5 s, kind: broker_pause, target: leader of events-0, duration: 6 s}
  - {at: 12 s, kind: producer_crash, target: producer app, duration: 5 s}
expect:
  - min(records.lost.client_crash) >= 8
  - max(records.lost.client_crash) <= 10
