scenario: survivor
duration: 2 min
runs: 2
cluster: {brokers: 2, hardware: {profile: m5.large, speed: 1, cpu_per_request: 8 ms}}
topics: [{name: web, partitions: 4, replication_factor: 2}]
producers: [{name: edge, topic: web, client: librdkafka, instances: 10, record_size: 300 B, rate: 350/s, config: {acks: 1, batch.num.messages: 1, queue.buffering.max.messages: 200}}]
faults: [{at: 20 s, kind: broker_crash, target: broker 1}]
objectives: [records.lost.buffer == 0]
