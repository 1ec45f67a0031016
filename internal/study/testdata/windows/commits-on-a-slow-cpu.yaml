scenario: commits-on-a-slow-cpu
duration: 24 h
runs: 2
cluster: {brokers: 1, hardware: m5.large, config: {offsets.topic.replication.factor: 1}}
topics: [{name: events, partitions: 4, replication_factor: 1}]
producers: [{name: app, topic: events, rate: 500/s, record_size: 300 B, config: {linger.ms: 100}}]
consumers:
  - {group: workers, topics: [events], members: 4, processing: 0.5 ms, commit: after_each_poll,
     config: {max.poll.records: 1, enable.auto.commit: false}}
faults: [{at: 12 h, kind: slow_cpu, factor: 20, target: broker 1, duration: 2 min}]
objectives: [max(broker.utilization.peak) < 15 %]
