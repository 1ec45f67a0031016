# An isolated leader keeps serving its clients for 20 s.
#
# Fault: from 12 s to 32 s, packets are dropped between broker 1 and the
# other brokers and the controller. Clients can reach every broker.
# Kafka: broker 1 is fenced and replaced after 7.0 to 10.1 s. Brokers do not
# fence themselves, so it keeps accepting acks=1, and its clients see no
# errors. After the network heals, it learns of the new leader with its next
# retransmission or connection attempt: 0.8 to 3.7 s later in measurements
# (J.5), and at most 5 s. It then truncates its log.
# Expected: lost.acked = 200/s x (20 s + 0.8 to 3.7 s), or 4,150 to 4,750, in
# every run. There is almost no produce.stall, because the clients never
# notice.
scenario: zombie-leader-acks-1
description: A leader is cut off from the cluster but not from its clients, and loses what it acknowledges meanwhile.
duration: 45 s
drain: 40 s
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
    instances: 2
    rate: 600/s                       # keyed: 200/s for each partition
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
  - {at: 12 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 20 s}

objectives:
  # 200/s for the duration of the fault, minus 4 standard deviations of the arrivals.
  - min(records.lost.acked) > 3750
  # Add the time until the broker finds out: at most the 5 s between two connection
  # attempts.
  - max(records.lost.acked) < 5500
  - records.lost.expired == 0
  - elections.unclean == 0
