# Spring sleeps for 60 s between two polls, so the consumer leaves the group after 30 s. About six
# records fail, and each causes a few rebalances as its consumers leave and rejoin.
scenario: spring-backoff-exceeds-poll-interval
replications: 1
duration: 5 min
cluster: {brokers: 3}
topics: [{name: orders, partitions: 2, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 2/s, record_size: 1 KB}]
consumers:
  - group: invoices
    topics: [orders]
    members: 2
    framework: spring
    config: {max.poll.interval.ms: 30000}
    processing: {time: 20 ms, failures: {share: 1 %, lasts: forever}, on_failure: block, retries: {after: [60 s], then: dead_letter}}
expect:
  - max(rebalances) >= 1
  - max(rebalances) <= 40
