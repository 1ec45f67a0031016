# A member of a share group is killed, and its partition waits for its session timeout.
#
# Fault: SIGKILL of member 1 of 2. Each member has one partition.
# Kafka: the broker releases the member's records when its connection closes. The other member is
# assigned the partition after share.session.timeout.ms (5 s).
# Expected: nothing is lost, and only the processed part of the last poll is repeated.
scenario: share-member-killed
description: A member of a share group is killed, and its partition waits for its session timeout.
duration: 14 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
    share.coordinator.state.topic.num.partitions: 3
    group.share.min.heartbeat.interval.ms: 1000
    group.share.heartbeat.interval.ms: 1000
    group.share.min.session.timeout.ms: 5000
topics:
  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 60/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, linger.ms: 300}}
consumers:
  - {group: workers, topics: [events], protocol: share, members: 2, processing: {time: 8 ms}, config: {share.session.timeout.ms: 5000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 1 of workers}
objectives:
  - records.lost.skipped == 0
  # A poll has about 10 records: those of one linger time.
  - max(records.duplicated.consumed) < 30
  - max(lag.time) < 9 s
