# Topic out has a replica on the broker that the consumer cannot reach, but none on the replaced one.
# Scaling the incident down to a few brokers removed its only fault, and the sampler panicked.
# model: flow
scenario: cut-off-consumer-and-a-replaced-broker
duration: 3 h
replications: 10
cluster: {brokers: 30}
topics: [{name: events, partitions: 120, replication_factor: 3}, {name: out, partitions: 3, replication_factor: 3}]
consumers: [{group: readers, topics: [events], members: 1, processing: {time: 0.2 ms}}]
faults:
  - {at: 1 h, kind: partition, between: [[member 1 of readers], [broker 1]]}
  - {at: 179 min, kind: replace_broker, target: follower of events-0}
expect:
  - max(leaderless.time) == 0
