# With a replication factor of 2 and min.insync.replicas of 2, one broker's crash stops writes until it is back.
# The buffer fills before the broker is even fenced, but the failover is not the cause.
scenario: no-spare-replica
duration: 80 s
cluster: {brokers: 3}
topics: [{name: orders, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 50/s, record_size: 10 KB, keys: {count: 100}, config: {buffer.memory: 1000000, max.block.ms: 1000}}]
consumers: [{group: g, topics: [orders], members: 1, processing: {time: 1 ms}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 2, duration: 50 s}]
