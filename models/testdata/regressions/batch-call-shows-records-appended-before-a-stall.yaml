# Both leaders of the partitions that the crashed broker follows have appended a request when the ISR shrinks
# below min.insync.replicas. Its records expire after 10 s, but become visible when the broker is back after
# 60 s. librdkafka's batch call holds so few records for up to 100 ms, which spans a lag measurement in most
# runs. Their age is then at least 60 s, while no other record gets older than about 10 s.
# model: flow
scenario: batch-call-shows-records-appended-before-a-stall
duration: 110 s
replications: 4
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 12, replication_factor: 2, config: {min.insync.replicas: 2}}]
producers:
  - {name: p, topic: t, instances: 1, rate: 80/s, record_size: 500 B, keys: {count: 5000}, config: {delivery.timeout.ms: 10000, request.timeout.ms: 5000}}
consumers:
  - {group: g, topics: [t], client: librdkafka, members: 3, processing: {time: 0.01 ms, batch: 100}}
faults: [{at: 20 s, kind: broker_crash, target: broker 1, duration: 60 s}]
expect:
  - max(lag.time) > 45 s
