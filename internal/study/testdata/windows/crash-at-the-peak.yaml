# Group sessions cannot keep up with the peak, at which broker 1 is cut off and then crashes.
scenario: cluster
duration: 24 h
runs: 6
cluster:
  brokers: 6
  controllers: 3
  zones: [a, b, c]
  hardware: m7g.xlarge
  config: {min.insync.replicas: 2}
  features: {eligible_leader_replicas: true}
topics:
  - {name: payments, partitions: 6, replication_factor: 3}
  - name: clicks # prefers availability: any replica may become the leader
    partitions: 12
    replication_factor: 3
    config: {min.insync.replicas: 1, unclean.leader.election.enable: true, retention.ms: 86400000}
producers:
  - {name: checkout, topic: payments, instances: 4, record_size: 1 KiB, keys: {count: 100000},
     rate: {shape: diurnal, peak: 300/s, peak_to_trough: 5}, config: {acks: all}}
  - {name: web, topic: clicks, instances: 8, record_size: 500 B,
     rate: {shape: diurnal, peak: 20000/s, peak_to_trough: 5}, config: {acks: 1, linger.ms: 50}}
consumers:
  - {group: ledger, topics: [payments], members: 3, processing: 3 ms}
  - group: sessions
    topics: [clicks]
    processing: 0.25 ms # per record
    protocol: cooperative
    autoscaler: {kind: keda, lag_threshold: 50000, min: 2, max: 4}
faults: # At the peak, broker 1 loses its followers, keeps writing alone, and then crashes.
  - {at: 12 h, kind: partition, between: [[broker 1], [other brokers]], duration: 1 min}
  - {at: 12 h 1 min, kind: broker_crash, target: broker 1, duration: 10 min}
# Typical failures, for period=year. The guessed rate of human errors would hide the settings.
year: {faults: [{fleet: aws_ebs, include: [network], exclude: [human_error]}]}
objectives:
  - durability.stored.nines{topic=payments,period=year} >= 9
  - loss.worst.acked{topic=payments,faults=2} == 0
  - durability.stored.nines{topic=clicks,period=year} >= 5
  - max(lag.time) < 5 min
