# Requests to services. readCases in cases_test.go describes the comments.
---
# metric: requests.failed
# fix: cluster.config.broker.session.timeout.ms=
# then: requests.web.retries=2
scenario: acknowledged
duration: 20 s
runs: 2
cluster: {brokers: 3}
topics: [{name: events, partitions: 3, replication_factor: 3}]
services: {api: {threads: 4, time: 1 ms, publishes: events, answers: acknowledged}}
requests: [{name: web, to: api, rate: 50/s, timeout: 1 s}]
faults: [{at: 5 s, kind: broker_crash, target: broker 1}]
---
# metric: lag.time
# fix: services.db.instances=
scenario: store
duration: 30 s
runs: 2
cluster: {brokers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
services: {db: {threads: 1, time: 5 ms}}
producers: [{name: app, topic: events, rate: 50/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [events], members: 1, processing: {time: 1 ms, threads: 8, calls: [db]}}]
faults: [{at: 5 s, kind: service_slow, target: db, factor: 8, duration: 15 s}]
---
# metric: requests.failed
# fix: requests.web.retries=2
scenario: errors
duration: 20 s
runs: 2
services: {db: {instances: 2, threads: 10, time: 5 ms}}
requests: [{name: web, to: db, rate: 100/s}]
faults: [{at: 5 s, kind: service_errors, target: instance 1 of db, share: 10 %}]
---
# metric: requests.in_flight_at_end
# fix: services.db.instances=2
scenario: open
duration: 20 s
drain: 5 s
runs: 2
services: {db: {threads: 1, time: 20 ms}}
requests: [{name: web, to: db, rate: 100/s}]
---
# metric: requests.dropped
# fix: services.shop.timeout=
scenario: blocked-service
duration: 30 s
services:
  database: {instances: 3, threads: 8, time: 10 ms}
  shop: {instances: 2, threads: 16, time: 1 ms, calls: [database], timeout: 1 s, retries: 1}
requests: [{name: browsers, to: shop, rate: 300/s, timeout: 1 s, retries: 1, backoff: 500 ms, buffer: 20}]
faults: [{at: 10 s, kind: service_slow, target: instance 2 of database, factor: 100, duration: 10 s}]
---
# metric: requests.wrong
# fix: requests.r.rollout.shadow=100%
scenario: no-validator
duration: 60 s
runs: 2
services: {old: {threads: 8, time: 1 ms}, new: {threads: 8, time: 1 ms}}
faults: [{at: 0 s, kind: service_wrong, target: new, share: 50 %}]
requests:
  - name: r
    to: old
    rate: 50/s
    rollout:
      to: new
      steps: [{at: 0 s, share: 50 %}]
---
# metric: requests.wrong
# fix: requests.r.rollout.validator.sample=100%
scenario: small-sample
duration: 60 s
runs: 2
services: {old: {threads: 8, time: 1 ms}, new: {threads: 8, time: 1 ms}}
faults: [{at: 0 s, kind: service_wrong, target: new, share: 50 %}]
requests:
  - name: r
    to: old
    rate: 50/s
    rollout:
      to: new
      steps: [{at: 0 s, share: 50 %}]
      shadow: 100 %
      validator: {sample: 1 %, mismatches: 5}
---
# metric: requests.wrong
# fix: requests.r.rollout.rollback_after=10s
scenario: slow-rollback
duration: 60 s
runs: 2
services: {old: {threads: 8, time: 1 ms}, new: {threads: 8, time: 1 ms}}
faults: [{at: 0 s, kind: service_wrong, target: new, share: 50 %}]
requests:
  - name: r
    to: old
    rate: 50/s
    rollout:
      to: new
      steps: [{at: 0 s, share: 50 %}]
      shadow: 100 %
      validator: {mismatches: 5}
      rollback_after: 50 s
