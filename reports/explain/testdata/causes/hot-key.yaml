# The group could process twice the load, but the consumer of the most frequent key cannot keep up. The partitions
# are also shared unevenly, and another topic has far more traffic. Neither is the cause.
scenario: hot-key
duration: 60 s
cluster: {brokers: 3}
topics: [{name: orders, partitions: 7, replication_factor: 3}, {name: logs, partitions: 1, replication_factor: 3}]
producers:
  - {name: shop, topic: orders, rate: 30/s, record_size: 100 B, keys: {count: 100, skew: 2}}
  - {name: agent, topic: logs, rate: 100/s, record_size: 100 B}
consumers: [{group: g, topics: [orders], members: 6, processing: {time: 100 ms}}]
