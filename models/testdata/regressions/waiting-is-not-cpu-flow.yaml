# model: flow
# Every group is busy all the time, and "computes" therefore exceeds the CPU target. The others compute for
# 10 ms and wait 40 ms, for a database or a slow dependency, so they use 20 % of a core. The pod of
# "limited" has 8 such threads, whose 1.5 cores are 150 % of its request.
scenario: waiting-is-not-cpu
duration: 60 s
drain: 1 s
runs: 2
cluster: {brokers: 3}
topics: [{name: trips, partitions: 8, replication_factor: 3}]
services: {db: {instances: 1, threads: 200, time: 40 ms}}
producers: [{name: app, topic: trips, record_size: 500 B, rate: 300/s}]
consumers:
  - group: calls
    topics: [trips]
    members: 2
    processing: {time: 10 ms, calls: [db]}
    autoscaler: {kind: hpa, metric: cpu, target: 70 %, requests: 1000m, min: 2, max: 8}
  - group: slowed
    topics: [trips]
    members: 2
    processing: 10 ms
    autoscaler: {kind: threshold, metric: cpu, scale_up_above: 70 %, scale_down_below: 10 %, min: 2, max: 8}
  - group: computes
    topics: [trips]
    members: 2
    processing: 50 ms
    autoscaler: {kind: hpa, metric: cpu, target: 70 %, requests: 1000m, min: 2, max: 8}
  - group: limited
    topics: [trips]
    members: 2
    processing: {time: 10 ms, threads: 8, calls: [db]}
    autoscaler: {kind: hpa, metric: cpu, target: 70 %, requests: 1000m, limits: 2, min: 2, max: 8}
faults: [{at: 0 s, kind: slow_downstream, target: group slowed, factor: 5}]
# Two consumers run for 2 * 60 s.
expect:
  - consumers.time{group=calls} < 125 s
  - consumers.time{group=slowed} < 125 s
  - max(consumers.members{group=computes}) > 2
  - max(consumers.members{group=limited}) > 2
