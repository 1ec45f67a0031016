# The hardware counts as calibrated, so that only the windows decide the latency.
scenario: known-request-queue-passes
duration: 1 h
cluster: {brokers: 3, racks: 3, hardware: {profile: m5.2xlarge, calibrated: true}}
topics: [{name: events, partitions: 48, replication_factor: 3}]
producers: [{name: app, topic: events, client: librdkafka, rate: 6000/s, record_size: 200 B, keys: {count: 100000}}]
objectives: [p99(produce.latency) < 500 ms]
