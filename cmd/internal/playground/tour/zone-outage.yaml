scenario: zone-outage
description: Three brokers in three zones hold a topic that requires two in-sync replicas.
duration: 70 s
runs: 12
cluster: {brokers: 3, controllers: 3, zones: [a, b, c]}
topics:
  - name: orders
    partitions: 3
    replication_factor: 2
    config: {min.insync.replicas: 2}
producers:
  - name: shop
    topic: orders
    rate: 5/s
    record_size: 1 KiB
    keys: {count: 1000}
    config: {acks: all}
faults:
  - {at: 5 s, kind: zone_loss, target: zone a, duration: 50 s}
objectives:
  - max(produce.stall) < 40 s
