# A consumer that commits after each poll is behind by milliseconds, not by half of
# auto.commit.interval.ms. KEDA therefore sees a lag far below its threshold of 500 records, and
# keeps the one pod whose four consumers are busy half of the time.
# model: flow
scenario: keda-sees-commits-of-each-poll
replications: 1
duration: 2 h
cluster: {brokers: 3, hardware: m7g.2xlarge}
topics: [{name: orders, partitions: 24, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 1000/s, record_size: 1 KB}]
consumers:
  - group: billing
    topics: [orders]
    concurrency: 4
    commit: after_each_poll
    processing: {time: 2 ms}
    autoscaler: {kind: keda, min: 1, max: 6, lag_threshold: 500}
expect:
  - max(consumers.members) <= 4
