# Three containers share one host. They write 3 x 20 MB/s to a disk of 800 MB/s, which is 7.5 %.
# They receive 60 MB/s and send 40 MB/s to followers, so the busier direction of 1000 MB/s is at 6 %.
# At 10 ms per MB, these 100 MB/s take one core. With 3 x 0.05 idle cores, that is 28.75 % of four.
# model: flow
scenario: shared-host-sums-its-brokers
duration: 1 h
replications: 1
cluster: {brokers: 3, hardware: container}
topics: [{name: events, partitions: 12, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 200/s, record_size: 100 KB}]
expect:
  - max(broker.utilization{resource=disk}) > 7.4 %
  - max(broker.utilization{resource=disk}) < 7.6 %
  - max(broker.utilization{resource=network}) > 5.9 %
  - max(broker.utilization{resource=network}) < 6.1 %
  - max(broker.utilization{resource=cpu}) > 28 %
  - max(broker.utilization{resource=cpu}) < 30 %
