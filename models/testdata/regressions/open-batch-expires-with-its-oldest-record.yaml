# Each partition receives 0.5 records/s, so a batch of 32 records would take 64 s to fill. The batches that
# open in the first seconds of the outage therefore take all records until they expire after 30 s:
# 6/s x 30 s = 180 records. The outage lasts 40 to 50 s, so if records expired one by one, only
# 6/s x 10 to 20 s = 60 to 120 would.
# The batch model gives 167 to 191 records.
# model: flow
scenario: open-batch-expires-with-its-oldest-record
duration: 90 s
replications: 3
cluster: {brokers: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers:
  - {name: p, topic: t, instances: 1, rate: 6/s, record_size: 500 B, keys: {count: 5000}, config: {delivery.timeout.ms: 30000, request.timeout.ms: 15000}}
faults: [{at: 10 s, kind: broker_crash, target: each, duration: 38 s}]
expect:
  - min(records.lost.expired) > 150
  - max(records.lost.expired) < 220
