# From 60 s on, one replica is left and the high watermark stops. Only the 1,200 earlier records are
# delivered. Writes stall from 200 s on, because the last broker cannot register without a quorum.
# model: flow
scenario: acks-one-below-min-isr-for-good
duration: 5 min
drain: 1 min
replications: 2
cluster: {brokers: 3, racks: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 20/s, record_size: 1 KiB, config: {acks: 1, enable.idempotence: false}}]
consumers: [{group: readers, topics: [events], members: 2, processing: {time: 1 ms}}]
faults:
  - {at: 10 s, kind: broker_stop, target: broker 1}
  - {at: 60 s, kind: broker_stop, target: broker 2}
  - {at: 200 s, kind: broker_crash, target: broker 3, duration: 10 s}
expect:
  - records.delivered > 1150
  - records.delivered < 1250
  - max(lag.time) < 1 s
