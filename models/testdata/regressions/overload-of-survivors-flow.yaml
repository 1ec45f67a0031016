# Three brokers send 90 MB/s each, to one follower and two groups. While broker 1 is down, broker 2
# has 150 MB/s to send over a link of 100 MB/s, so it accepts 600 of 900 records/s. After 10 min,
# 180,000 records wait, and the last of them for 300 s. The producer blocks without a time limit.
# The flow model assumes that a buffer was filled at an even rate, so it may be up to 20 % lower.
# model: flow
scenario: overload-of-survivors-flow
duration: 2 h
replications: 1
cluster: {brokers: 3, controllers: 3, hardware: {profile: i3en.2xlarge, network: 100 MB/s}}
topics: [{name: events, assignment: [[1, 2], [2, 3], [3, 1]]}]
producers:
  - name: app
    topic: events
    client: franz-go
    rate: {shape: steps, steps: [{at: 0 s, rate: 900/s}, {at: 20 min, rate: 100/s}]}
    record_size: 100 KB
    keys: {count: 100000}
    config: {compression.type: none}
consumers:
  - {group: a, topics: [events], members: 3, processing: {time: 0.1 ms}}
  - {group: b, topics: [events], members: 3, processing: {time: 0.1 ms}}
faults: [{at: 10 min, kind: broker_stop, target: broker 1, duration: 30 min}]
expect:
  - max(produce.latency) > 240 s
  - max(produce.latency) < 320 s
  - records.lost.buffer == 0
  - records.in_flight_at_end == 0
