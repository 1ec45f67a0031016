# A group that is kept at a number of records a second for each member, as a burst comes and goes.
scenario: target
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
    autoscaler: {kind: target_tracking, metric: records_per_second, target: 35/s, scale_out_cooldown: 60 s, scale_in_cooldown: 60 s, high_points: 1, low_points: 2, min: 4, max: 24}
