# Question: How far do consumers lag, and what is processed twice?
#
# Consumers fetch from the replica in their own zone (KIP-392). Broker 3 loses its connections to the
# other brokers for 3 min, but its consumers can still reach it.
#
# What happens: the leaders remove broker 3 from the ISR and continue. Broker 3 keeps responding to
# fetches without any records. Its consumers return to the leaders only after metadata.max.age.ms.
#
# Look at lag.time and network.cross_zone.
#
# Try:
#   --set consumers.billing.config.metadata.max.age.ms=30000
#       The consumers leave broker 3 at most 30 s after it has left the ISR.
scenario: follower-falls-behind
description: Consumers that fetch from a follower lag with it for minutes after it has left the ISR.
duration: 4 min
replications: 6
seed: 1

cluster:
  brokers: 3
  controllers: 3
  racks: 3
  hardware: m7g.xlarge
  config: {replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector}

topics:
  - name: orders
    assignment: [[1, 2, 3], [2, 3, 1], [1, 3, 2], [2, 1, 3], [1, 2, 3], [2, 3, 1]]
    config: {min.insync.replicas: 2}

producers:
  - {name: shop, topic: orders, instances: 3, rate: 30/s, record_size: 10 KB, keys: {count: 10000}}

consumers:
  - {group: billing, topics: [orders], members: 6, processing: {time: 1 ms}, config: {client.rack: own}}

faults:
  - {at: 20 s, kind: partition, between: [[broker 3], [broker 1, broker 2]], duration: 3 min}

objectives:
  - max(lag.time) < 90 s

expect:
  # Broker 3 fetches again within 30 s of the end of the fault (socket.connection.setup.timeout.max.ms).
  - max(lag.time) < 215 s
  # From leaders, two thirds of 300 KB/s would cross zones. Here at most one third does, for 3 of 4 min.
  - max(network.cross_zone{traffic=consumers}) < 100 KB/s
