# A day on an ordinary cluster. Copy this file, and enter your own figures.
# The objective on lag fails on purpose, and kafkasim prints a fix that makes all four pass.
scenario: cluster
duration: 24 h
runs: 6
cluster:
  brokers: 6
  controllers: 3
  zones: [a, b, c]
  hardware: m7g.xlarge
  config: {min.insync.replicas: 2}
topics:
  - {name: payments, partitions: 24, replication_factor: 3}
  - name: clicks # prefers availability: any replica may become the leader
    partitions: 12
    replication_factor: 3
    config: {min.insync.replicas: 1, unclean.leader.election.enable: true, retention.ms: 86400000}
producers: # The traffic peaks at noon, at five times its lowest rate.
  - {name: checkout, topic: payments, instances: 4, record_size: 1 KiB, keys: {count: 100000},
     rate: {shape: diurnal, peak: 30/s, peak_to_trough: 5}}
  - {name: web, topic: clicks, instances: 4, record_size: 500 B,
     rate: {shape: diurnal, peak: 2000/s, peak_to_trough: 5}, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: sessions, topics: [clicks], members: 6, processing: 2 ms}
  - group: fraud # On paper, 6 consumers handle the peak, and KEDA may start 24.
    topics: [payments]
    processing: 200 ms # per record, mostly for a call to a scoring service
    startup: 30 s
    autoscaler: {kind: keda, lag_threshold: 120, min: 2, max: 24}
faults: # At the peak, broker 1 loses its followers, keeps writing alone, and then crashes.
  - {at: 12 h, kind: partition, between: [[broker 1], [other brokers]], duration: 1 min}
  - {at: 12 h 1 min, kind: broker_crash, target: broker 1, duration: 2 min}
# For period=year: typical failures on AWS, plus network faults, without human errors (a guessed rate).
year: {faults: [{fleet: aws_ebs, include: [network], exclude: [human_error]}]}
objectives:
  - durability.stored.nines{topic=payments,period=year} >= 9
  - loss.worst.acked{topic=payments,faults=2} == 0
  - durability.stored.nines{topic=clicks,period=year} >= 5
  - max(lag.time) < 3 min
