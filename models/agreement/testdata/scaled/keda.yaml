# A group that an HPA scales on lag, as a burst comes and goes.
scenario: keda
duration: 20 min
drain: 2 min
warmup: 1 min
cluster: {brokers: 3, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 1}]
producers:
  - name: p
    topic: t
    instances: 3
    rate: {shape: steps, steps: [{at: 0 s, rate: 150/s}, {at: 5 min, rate: 600/s}, {at: 9 min, rate: 150/s}]}
    record_size: 4 KiB
    client: java
    config: {acks: 1}
consumers:
  - group: g
    topics: [t]
    members: 4
    startup: 10 s
    processing: {time: 20 ms}
    client: java
    protocol: cooperative
    config: {max.poll.records: 125}
    autoscaler: {kind: keda, lag_threshold: 150, min: 4, max: 24}
