scenario: commits-cost-no-cpu
duration: 24 h
cluster: {brokers: 6, racks: 3, hardware: m5.large}
topics: [{name: events, partitions: 120, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 4, rate: 20000/s, record_size: 300 B, config: {linger.ms: 50}}]
consumers:
  - {group: workers, topics: [events], members: 120, processing: 0.5 ms, commit: after_each_poll,
     config: {max.poll.records: 1, enable.auto.commit: false}}
objectives: [broker.utilization.peak < 60 %]
