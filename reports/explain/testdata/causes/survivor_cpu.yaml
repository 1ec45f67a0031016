scenario: survivor
duration: 6 h
runs: 6
cluster: {brokers: 2, hardware: {profile: m5.large, speed: 1, cpu_per_request: 2 ms}}
topics: [{name: web, partitions: 4, replication_factor: 2}]
producers: [{name: edge, topic: web, client: librdkafka, instances: 40, record_size: 300 B, rate: 1400/s, config: {acks: 1, batch.num.messages: 1, queue.buffering.max.messages: 500}}]
faults: [{at: 1 min, kind: broker_crash, target: broker 1}]
objectives: [produce.success >= 99.9 %]
