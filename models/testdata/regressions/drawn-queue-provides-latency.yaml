# model: flow
# A run of 16 records reaches a partition in 8 s, and its 8 members need 20 s for it, so each consecutive run adds
# 12 s to the 10 s of a job. Among 225 runs, three in a row are almost certain, and the last record then takes
# more than 40 s. The latency must show this peak, as the lag does.
scenario: drawn-queue-provides-latency
duration: 30 min
runs: 6
cluster: {brokers: 9, controllers: 3, zones: [a, b, c], hardware: m7g.2xlarge, leaders: balanced}
topics: [{name: jobs, partitions: 6, replication_factor: 3}]
producers: [{name: jobs, topic: jobs, rate: 2/s, record_size: 1 KB}]
consumers:
  - {group: workers, protocol: share, topics: [jobs], members: 48, processing: {time: 10 s}, config: {max.poll.records: 1, share.acquire.mode: record_limit}}
expect:
  - max(lag.time) > 40 s
  - max(delivery.latency) > 40 s
