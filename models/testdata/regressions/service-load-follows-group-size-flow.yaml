# model: flow
# Waiting for the database uses no CPU, so the autoscaler keeps 4 of at most 24 consumers. They and the
# requests (5/s x 200 ms = 1 thread) cannot fill 12 threads, so no call waits and no request fails.
# The database is slow for the last 5 of 10 min. It has 105/s x 20 ms = 2.1 busy threads before, and
# 4 x 200 / 205 + 1 = 4.9 then, which is 29 % of its threads on average.
scenario: service-load-follows-group-size-flow
duration: 10 min
replications: 2
cluster: {brokers: 3}
topics: [{name: orders, partitions: 24, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 100/s, record_size: 1 KB, keys: {count: 100000}}]
services:
  db: {instances: 1, threads: 12, time: 20 ms}
requests: [{name: users, to: db, rate: 5/s, timeout: 300 ms}]
consumers:
  - group: billing
    topics: [orders]
    members: 4
    processing: {time: 5 ms, calls: [db]}
    config: {max.poll.records: 50}
    autoscaler: {kind: hpa, metric: cpu, target: 20 %, min: 4, max: 24}
faults: [{at: 5 min, kind: service_slow, target: db, factor: 10, duration: 5 min}]
expect:
  - max(requests.failed) == 0
  - min(service.busy{service=db}) > 27 %
  - max(service.busy{service=db}) < 31 %
