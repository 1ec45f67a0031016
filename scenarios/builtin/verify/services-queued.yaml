# With a topic in front of the store, a slow store instance causes lag instead of failed requests.
#
# Fault: one of two store instances is 10 times slower for 6 s. Later, one of two API instances is
# killed, and returns after 5 s.
# Services: the API responds once its producer has buffered the record. The consumers wait for the
# store, and fall behind while it is slow. Calls to the API are round-robin, so every second attempt
# fails at once while one instance is down.
# Expected: view.age of several seconds and no failed requests while the store is slow. Later,
# requests fail if their retry also reaches the dead instance. One broker is enough, which leaves
# the CPUs to the services.
scenario: services-queued
description: An API writes to Kafka, and a consumer group calls a store that has one slow instance.
duration: 30 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 1
  controllers: 0
  hardware: container
  config: {auto.leader.rebalance.enable: false, offsets.topic.replication.factor: 1}

topics:
  - name: events
    partitions: 3
    replication_factor: 1
    assignment: [[1], [1], [1]]

services:
  store: {instances: 2, threads: 4, time: {median: 90 ms, p99: 300 ms}}
  api: {instances: 2, threads: 8, time: {mean: 60 ms, distribution: exponential}, publishes: events}

requests:
  - {name: devices, to: api, rate: 15/s, record_size: 512 B, timeout: 2500 ms, retries: 1, backoff: 500 ms, buffer: 4}

producers:
  - name: api
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: processor
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 20 ms, distribution: fixed, threads: 8, calls: [store]}
    client: franz-go
    config: {fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 6 s, kind: service_slow, target: instance 1 of store, factor: 10, duration: 6 s}
  - {at: 22 s, kind: service_crash, target: instance 2 of api, duration: 5 s}

objectives:
  # Half of the attempts fail for 5 s out of 30. In the worst case, no retry succeeds.
  - requests.availability > 90 %
  # Records that the killed instance had not yet sent are lost, but no acknowledged ones.
  - records.lost.acked == 0
  # The slow instance handles 4 calls per second, which limits the group to 8 of the 15 that arrive.
  # After 6 s, it is 3 s behind, plus at most one poll.
  - max(view.age) > 1.5 s
  - max(view.age) < 10 s
