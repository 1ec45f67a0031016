# The producer looks for the new leader only after its reconnect backoff.
scenario: slow-retries
duration: 80 s
cluster: {brokers: 4, controllers: 3}
topics: [{name: fares, partitions: 8, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: till, topic: fares, rate: 40/s, record_size: 500 B, config: {retry.backoff.ms: 12000, reconnect.backoff.ms: 9000, reconnect.backoff.max.ms: 40000}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 1, duration: 50 s}]
