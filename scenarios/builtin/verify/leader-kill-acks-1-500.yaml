# A leader is killed with acks=1 at 500 records/s.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: the leader acknowledges a record once it is in its own log. The record is
# lost if it had not yet been sent to the first in-sync follower, which becomes the
# next leader. A follower's fetch waits at the leader and is answered right after the
# append, so the exposure is about a millisecond, in whole batches. Rate x commit
# delay would overestimate it. The broker receives 167 records/s, with one batch per
# client about every 10 ms. Almost every kill falls between batches and loses
# nothing.
# Expected: see lost.acked, and the share of runs that lose anything. leader.failover
# is 7.0 to 10.1 s, and produce.stall is about as long.
scenario: leader-kill-acks-1-500
description: A leader is killed with acks=1 at 500 records/s, and loses the records that it had not yet replicated.
duration: 30 s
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
    partitions: 6
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 500/s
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
    processing: {time: 0.02 ms, distribution: fixed}
    client: franz-go
    config: {fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 10 s, kind: broker_crash, target: leader of events-0, duration: 12 s}

objectives:
  # At most two batches per client, which is a few tens of records.
  - max(records.lost.acked) < 40
  # Nothing expires or overflows: franz-go retries indefinitely, and its buffer is large enough.
  - records.lost.expired == 0
  - records.lost.buffer == 0
  - min(leader.failover) > 6.8 s
  - max(leader.failover) < 10.5 s
  # The fencing, metadata propagation and the client's next refresh. acks=1 waits for no follower.
  - max(produce.stall) < 12 s
