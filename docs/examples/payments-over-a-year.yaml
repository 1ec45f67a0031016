scenario: payments
duration: 24 h
cluster: {brokers: 3, controllers: 3, racks: 3, hardware: m7g.xlarge}
topics:
  - name: payments
    partitions: 3
    replication_factor: 3
    config: {min.insync.replicas: 2, retention.ms: 259200000} # 3 days
producers:
  - {name: checkout, topic: payments, rate: 50/s, record_size: 4 KiB, keys: {count: 10000}, config: {acks: 1}}
year:
  faults: # per broker: two crashes and one freeze per year
    - {process: exponential, each: broker, mtbf: 4380 h, kind: broker_crash, duration: 2 min}
    - {process: exponential, each: broker, mtbf: 8760 h, kind: broker_pause, duration: 20 s}
objectives:
  - durability.stored.nines{period=year} >= 7
