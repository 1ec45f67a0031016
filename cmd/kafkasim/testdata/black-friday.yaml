# An ordinary day of a large cluster, whose disks are too small for a peak.
scenario: bfburst
duration: 24 h
runs: 2
cluster:
  kafka: 3.9
  brokers: 6
  racks: 3
  controllers: 3
  hardware:
    profile: kafka.m7g.2xlarge
    disk: 2000 GiB
  logs: full
  config:
    remote.log.storage.system.enable: true
    log.segment.bytes: 134217728
    default.replication.factor: 3
    min.insync.replicas: 2
    num.replica.fetchers: 2
    unclean.leader.election.enable: false
    log.retention.hours: 24
topics:
  - {name: app-logs, partitions: 48, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 43200000}}
  - {name: carts-state, partitions: 12, replication_factor: 3, config: {cleanup.policy: compact, min.insync.replicas: 2}}
  - {name: catalog-state, partitions: 12, replication_factor: 3, config: {cleanup.policy: compact, min.insync.replicas: 2}}
  - {name: clickstream, partitions: 96, replication_factor: 3, config: {local.retention.ms: 21600000, min.insync.replicas: 2, remote.storage.enable: true, retention.ms: 2592000000}}
  - {name: customers-state, partitions: 12, replication_factor: 3, config: {cleanup.policy: compact, min.insync.replicas: 2}}
  - {name: inventory-updates, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: orders, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 259200000}}
  - {name: payments, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 259200000}}
  - {name: prices-state, partitions: 12, replication_factor: 3, config: {cleanup.policy: compact, min.insync.replicas: 2}}
  - {name: promos-state, partitions: 12, replication_factor: 3, config: {cleanup.policy: compact, min.insync.replicas: 2}}
  - {name: search-events, partitions: 36, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: stock-levels-state, partitions: 12, replication_factor: 3, config: {cleanup.policy: compact, min.insync.replicas: 2}}
  - {name: svc-audit-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-audit-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-audit-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-audit-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-billing-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-billing-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-billing-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-billing-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-email-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-email-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-email-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-email-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-fraud-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-fraud-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-fraud-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-fraud-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-loyalty-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-loyalty-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-loyalty-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-loyalty-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-push-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-push-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-push-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-push-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-returns-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-returns-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-returns-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-returns-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-reviews-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-reviews-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-reviews-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-reviews-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-shipping-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-shipping-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-shipping-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-shipping-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-sms-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-sms-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-sms-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-sms-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-support-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-support-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-support-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-support-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-tax-commands, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-tax-dlq, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-tax-events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: svc-tax-retry, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: web, topic: clickstream, client: java, instances: 40, record_size: 900 B, rate: {shape: diurnal, peak: 30 MB/s, peak_to_trough: 3}, config: {acks: all}}
  - {name: logs, topic: app-logs, client: java, instances: 60, record_size: 600 B, rate: {shape: diurnal, peak: 15 MB/s, peak_to_trough: 3}, config: {acks: all}}
  - {name: search, topic: search-events, client: librdkafka, instances: 12, record_size: 1200 B, rate: {shape: diurnal, peak: 8 MB/s, peak_to_trough: 3}, config: {acks: all}}
  - {name: inventory, topic: inventory-updates, client: java, instances: 8, record_size: 500 B, rate: {shape: diurnal, peak: 4 MB/s, peak_to_trough: 3}, keys: {count: 2000000}, config: {acks: all}}
  - {name: checkout, topic: orders, client: java, instances: 12, record_size: 2000 B, rate: {shape: diurnal, peak: 2 MB/s, peak_to_trough: 3}, keys: {count: 5000000}, config: {acks: all}}
  - {name: pay, topic: payments, client: java, instances: 6, record_size: 1500 B, rate: {shape: diurnal, peak: 1 MB/s, peak_to_trough: 3}, keys: {count: 5000000}, config: {acks: all}}
  - {name: state, topics: ['*-state'], client: java, instances: 6, record_size: 1000 B, rate: {shape: diurnal, peak: 3 MB/s, peak_to_trough: 3}, keys: {count: 5000000}, config: {acks: all}}
  - {name: svc, topics: [svc-*], client: java, instances: 24, record_size: 800 B, rate: {shape: diurnal, peak: 7 MB/s, peak_to_trough: 3}, config: {acks: all}}
consumers:
  - {group: s3-sink, topics: [clickstream], members: 12, client: java, processing: {time: 0.05 ms}}
  - {group: sessionizer, topics: [clickstream], members: 24, client: java, processing: {time: 0.15 ms}}
  - {group: recs-features, topics: [clickstream], members: 32, client: librdkafka, processing: {time: 0.4 ms}}
  - {group: log-shipper, topics: [app-logs], members: 12, client: java, processing: {time: 0.1 ms}}
  - {group: search-analytics, topics: [search-events], members: 12, client: librdkafka, processing: {time: 0.5 ms}}
  - {group: stock-sync, topics: [inventory-updates], members: 12, client: java, processing: {time: 0.4 ms}}
  - {group: fulfilment, topics: [orders], members: 12, client: java, processing: {time: 3 ms}}
  - {group: fraud-scoring, topics: [orders], members: 12, client: librdkafka, processing: {time: 6 ms}}
  - {group: order-emails, topics: [orders], members: 6, client: librdkafka, processing: {time: 1.5 ms}}
  - {group: ledger, topics: [payments], members: 12, client: java, processing: {time: 4 ms}}
  - {group: cache-warmer, topics: ['*-state'], members: 6, client: java, processing: {time: 0.3 ms}}
  - {group: email-worker, topics: [svc-email-*], members: 6, client: java, processing: {time: 2 ms}}
  - {group: sms-worker, topics: [svc-sms-*], members: 6, client: java, processing: {time: 2 ms}}
  - {group: push-worker, topics: [svc-push-*], members: 6, client: librdkafka, processing: {time: 2 ms}}
  - {group: fraud-worker, topics: [svc-fraud-*], members: 6, client: java, processing: {time: 2 ms}}
  - {group: returns-worker, topics: [svc-returns-*], members: 6, client: java, processing: {time: 2 ms}}
  - {group: shipping-worker, topics: [svc-shipping-*], members: 6, client: librdkafka, processing: {time: 2 ms}}
  - {group: reviews-worker, topics: [svc-reviews-*], members: 6, client: java, processing: {time: 2 ms}}
  - {group: loyalty-worker, topics: [svc-loyalty-*], members: 6, client: java, processing: {time: 2 ms}}
  - {group: billing-worker, topics: [svc-billing-*], members: 6, client: java, processing: {time: 2 ms}}
objectives: [max(produce.stall) < 30 s, records.lost.acked == 0, max(lag.time) < 5 min, max(disk.used) < 85 %]
