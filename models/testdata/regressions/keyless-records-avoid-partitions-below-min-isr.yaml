# Two brokers lose their disks, and their common partitions reject writes for 12 min. The adaptive
# partitioner sends less to partitions with long queues, so the buffer rarely fills up. In six runs, the
# batch model drops at most 30,300 records, and 5,800 to 12,900 expire. The limits allow a factor of 1.5.
# model: flow
scenario: keyless-records-avoid-partitions-below-min-isr
duration: 13 min
runs: 6
cluster: {brokers: 9, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics: [{name: orders, partitions: 90, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: orders, topic: orders, rate: 1200/s, record_size: 1 KiB, config: {acks: all, delivery.timeout.ms: 600000}}]
faults:
  - {at: 10 s, kind: disk_loss, target: broker 1, duration: 12 min}
  - {at: 30 s, kind: disk_loss, target: broker 2, duration: 12 min}
expect:
  - max(records.lost.buffer) < 45000
  - min(records.lost.expired) > 3800
  - max(records.lost.expired) < 19400
