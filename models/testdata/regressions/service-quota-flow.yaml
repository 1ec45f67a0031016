# model: flow
# Three brokers allow 250 KB/s each, which is 75 records/s. The service waits for acknowledgements,
# so in 20 min it publishes 90,000 records for 120,000 requests, plus a burst of 5 s. It loses none.
scenario: service-quota-flow
duration: 20 min
drain: 0 s
replications: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3}]
services:
  api: {instances: 2, threads: 20, time: 1 ms, publishes: t, answers: acknowledged}
requests: [{name: devices, to: api, rate: 100/s, record_size: 10 KB, timeout: 2 s}]
producers: [{name: api, config: {producer_byte_rate: 250 KB/s}}]
expect:
  - records.generated > 89000
  - records.generated < 91000
  - records.lost.expired == 0
  - requests.failed > 110000
