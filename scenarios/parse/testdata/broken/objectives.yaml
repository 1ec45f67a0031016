scenario: broken
duration: 1 min
precision: {metric: loss.probabilty, relative_error: 200 %}
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 1 ms}}
objectives:
  - durability.acked.nine >= 5
  - latency < 5 ms
  - produce.latency < 50 ms
  - p99(produce.latency) < 50
  - p100(produce.latency) < 50 ms
  - avg(produce.latency) < 50 ms
  - p99(produce.latency) = 50 ms
  - p99(produce.latency < 50 ms
  - max(lag.time{group=reader}) < 5 min
  - max(lag.time{topic=events}) < 5 min
  - max(lag.time{group=readers) < 5 min
  - P(records.lost.acked > 0) <= 1.5
  - P(records.lost.acked) <= 0.1
  - P(produce.latency > 5 ms) <= 0.1
  - records.lost.acked == none
  - max(network.in) < 40 MB
  - produce.availability > 99.9 per cent
  - mean(max(lag.time)) < 5 s
  - records.lost.acked <
