# The first wipe removes what each producer has written, whatever its rate is by then: 120 s x 10/s,
# and 20 s x 90/s in the burst. The second removes only the 60 s since. That is 3,600 and 1,800
# records, give or take 300 and 200 (four standard deviations, and the ramps).
# model: batch flow
scenario: wipe-after-a-burst
duration: 200 s
runs: 1
cluster: {brokers: 3, controllers: 3, logs: empty}
topics: [{name: a, partitions: 1, replication_factor: 1, assignment: [[1]]}]
producers:
  - name: bursting
    topic: a
    rate: {shape: constant, rate: 10/s, bursts: [{at: 80 s, factor: 10, hold: 20 s}]}
    record_size: 100 B
  - {name: steady, topic: a, rate: 10/s, record_size: 100 B}
consumers: [{group: g, topics: [a], members: 1, processing: 1 ms}]
faults:
  - {at: 120 s, kind: disk_loss, target: broker 1, duration: 5 s}
  - {at: 180 s, kind: disk_loss, target: broker 1, duration: 5 s}
expect:
  - "min(records.truncated{producer=bursting}) >= 3300"
  - "max(records.truncated{producer=bursting}) <= 3900"
  - "min(records.truncated{producer=steady}) >= 1600"
  - "max(records.truncated{producer=steady}) <= 2000"
