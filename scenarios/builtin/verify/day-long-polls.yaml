# A cooperative rebalance of Java consumers whose polls take longer than their session timeout.
#
# Fault: two consumers work off a burst in polls of 500 records and 100 s, and a third joins at 15 s.
# Kafka: a consumer rejoins inside a poll, which also returns its next records. It sends no heartbeats
# until a later poll has handled the response, so its session of 45 s can expire.
# Expected: a busy consumer is removed although it polls within max.poll.interval.ms, and its records
# are processed twice. The run ends in the fourth poll, before the backlog is gone.
scenario: day-long-polls
description: A Java consumer joins a cooperative group whose polls take 100 s.
duration: 380 s
drain: 5 s
warmup: 4 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3}
topics:
  - {name: events, partitions: 6, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2}}
producers:
  - name: loader
    topic: events
    rate: {shape: steps, steps: [{at: 0 s, rate: 0/s}, {at: 5 s, rate: 2000/s}, {at: 8 s, rate: 0/s}]}
    record_size: 128 B
    keys: {count: 12000, skew: 0}
    config: {acks: all, linger.ms: 50}
consumers:
  - {group: readers, topics: [events], members: 3, protocol: cooperative, startup: 5 s, processing: {time: 200 ms, distribution: fixed}}
faults:
  - {at: 0 s, kind: consumer_stop, target: member 3 of readers, duration: 10 s}
objectives:
  - records.lost.acked == 0
  # The new consumer waits for the first poll of the others.
  - max(lag.time) > 100 s
