# All brokers are restarted one at a time.
#
# Fault: for each broker: SIGTERM, restart at once, wait until it is serving, and pause for 3 s.
# Kafka: each shutdown moves the leaderships in well under a second. Each registration is
# rejected until 9 s after the last heartbeat, and the broker then rejoins the ISRs. Automatic
# leader rebalancing is off, as in all of these scenarios, so the last broker ends up leading
# nothing.
# Expected: three clean shutdowns with acks=all cause stalls of about a second, no loss and no
# duplicates. Each broker takes about 12 s, and partitions are under-replicated for almost all
# of that time.
scenario: rolling-restart
description: A rolling restart with acks=all causes short stalls and no loss.
duration: 70 s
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
    rate: 500/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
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
  - {at: 10 s, kind: rolling_restart, pause: 3 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  - under_min_isr.time == 0
  - max(produce.stall) < 4 s
