# model: flow
# The database completes 6 / 50 ms = 120 calls/s. After a stop of 5 min, the group has 12,000 records to
# work off, at 120 - 40 - 10 = 70 per second, which takes 171 s. Meanwhile 24 consumers and 2 requests
# share 6 threads, so a call takes 26 / 120 s = 217 ms and times out. About 1,700 requests fail.
scenario: catch-up-loads-shared-service-flow
duration: 15 min
replications: 2
cluster: {brokers: 3}
topics: [{name: orders, partitions: 24, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 40/s, record_size: 1 KB, keys: {count: 100000}}]
services:
  db: {instances: 1, threads: 6, time: 50 ms}
requests: [{name: users, to: db, rate: 10/s, timeout: 180 ms}]
consumers:
  - {group: billing, topics: [orders], members: 24, processing: {time: 2 ms, calls: [db]}, config: {max.poll.records: 50}}
faults: [{at: 2 min, kind: consumer_stop, target: members of billing, duration: 5 min}]
expect:
  - min(requests.failed) > 1400
  - max(requests.failed) < 2000
