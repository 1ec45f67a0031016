# Netflix's design, with a failure at the peak; see docs/netflix.md. To start your own, copy cluster.yaml.
scenario: day
duration: 24 h
runs: 8
cluster: {brokers: 9, controllers: 3, zones: [a, b, c], hardware: i3en.3xlarge}
topics:
  - name: events
    partitions: 180
    replication_factor: 3
    # Prefer availability: one replica is enough to write, and any replica may become the leader.
    config: {min.insync.replicas: 1, unclean.leader.election.enable: true, retention.ms: 21600000}
producers:
  - name: playback
    topic: events
    instances: 40
    rate: {shape: diurnal, peak: 400000/s, peak_to_trough: 5} # peaks at 12:00
    record_size: 500 B
    partitioner: avoid_under_replicated
    # Never block the application: drop records once the buffer of 32 MiB is full.
    config: {acks: 1, linger.ms: 20, buffer.memory: 33554432, max.block.ms: 0}
consumers:
  - group: history
    topics: [events]
    processing: 0.2 ms # per record
    protocol: cooperative
    # A consumer can process 5,000/s. It needs the headroom for the traffic that avoids a failed broker.
    autoscaler: {kind: target_tracking, metric: records_per_second, target: 1600/s, min: 24, max: 180}
faults: # Broker 1 is cut off from its followers, its ISRs shrink to itself, and then it crashes.
  - {at: 12 h, kind: partition, duration: 1 min,
     between: [[broker 1], [broker 2, broker 3, broker 5, broker 6, broker 8, broker 9]]}
  - {at: 12 h 1 min, kind: broker_crash, target: broker 1, duration: 10 min}
# For period=year: typical failures on AWS, plus network and producer faults, without human errors.
year: {faults: [{fleet: aws_nvme, include: [network, producers], exclude: [human_error]}]}
objectives:
  - durability.stored.nines{period=year} >= 5
  - max(lag.time) < 2 min
  - loss.worst.acked{faults=2} < 100000000 # with the worst two faults at the peak
