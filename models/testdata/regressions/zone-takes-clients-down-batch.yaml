# Clients die with their zone and return with it, and an autoscaler's new members start elsewhere.
# model: batch
scenario: zone-takes-clients-down-batch
duration: 60 s
drain: 0 s
replications: 2
cluster: {brokers: 3, racks: 3, controllers: 3, leaders: balanced}
topics:
  - {name: events, partitions: 6, replication_factor: 3}
producers:
  - {name: app, topic: events, instances: 3, zones: all, rate: 30/s, arrivals: even, record_size: 1 KB}
  - {name: single, topic: events, zones: ["2"], rate: 10/s, arrivals: even, record_size: 1 KB}
consumers:
  - {group: fixed, topics: [events], members: 3, zones: all, processing: {time: 1 ms}}
  - group: scaled
    topics: [events]
    zones: all
    processing: {time: 1 ms}
    autoscaler: {kind: schedule, steps: [{at: 0 s, members: 3}, {at: 20 s, members: 6}]}
faults:
  - {at: 10 s, kind: zone_loss, target: zone 2, duration: 30 s}
  # This fault ends while the zone is down, so the producer must not restart yet.
  - {at: 5 s, kind: producer_crash, target: producer single, duration: 10 s}
expect:
  # 2 members for 30 s and 3 for 30 s.
  - min(consumers.time{group=fixed}) > 149 s
  - max(consumers.time{group=fixed}) < 151 s
  # 3 members for 10 s, 2 for 10 s, 5 for 20 s and 6 for 20 s.
  - min(consumers.time{group=scaled}) > 269 s
  - max(consumers.time{group=scaled}) < 271 s
  # At most the one record that the dead instance had not sent.
  - max(records.lost.client_crash{producer=app}) <= 1
  # 10/s from 5 s to 40 s.
  - min(records.lost.client_crash{producer=single}) >= 349
  - max(records.lost.client_crash{producer=single}) <= 352
