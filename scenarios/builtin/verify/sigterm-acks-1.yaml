# A leader performs a controlled shutdown with acks=1, which can lose more than a kill.
#
# Fault: SIGTERM for the leader of events-0, which restarts after 10 s.
# Kafka: a controlled shutdown changes all of the broker's partitions at once, and each
# broker applies the changes one by one. The new leader stops fetching before it starts on
# them. The old one keeps leading events-0 until it gets to it among about fifty partitions
# of __consumer_offsets. Records that it accepts meanwhile are acknowledged and later
# truncated.
# Expected: lost.acked of 0 to a few tens of records at 667 records/s on that broker, or a
# few hundred if the brokers share busy CPUs. produce.stall is well under a second.
scenario: sigterm-acks-1
description: A leader shuts down with acks=1, and loses what it accepts after the new leader has stopped fetching.
duration: 25 s
drain: 30 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

topics:
  - name: events
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 4
    rate: 2000/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: 1, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 0.05 ms, distribution: fixed}
    client: franz-go
    config: {fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 10 s, kind: broker_stop, target: leader of events-0, duration: 10 s}

objectives:
  # 667/s for 0.2 s, on otherwise idle CPUs.
  - max(records.lost.acked) < 150
  - records.lost.expired == 0
  - elections.unclean == 0
  - max(leader.failover) < 1 s
  - max(produce.stall) < 2 s
