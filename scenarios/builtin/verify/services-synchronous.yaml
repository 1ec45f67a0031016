# A slow store blocks the threads of the service that calls it.
#
# Fault: one of two store instances is 10 times slower for 6 s. Later, one of two API instances
# fails half of its calls for 5 s.
# Services: the slow instance receives 7.5 calls per second and can handle 4. Its queue grows, and
# the API's threads wait until they time out after 1 s. The store still executes those calls. A
# device's retry usually reaches the other instance.
# Expected: requests.availability between 85 and 99 %, and requests.latency of a few seconds. Kafka
# is not involved; services-queued adds a topic. Calls are slow enough that the noise of a busy
# machine does not matter.
scenario: services-synchronous
description: An API calls a store that has one slow instance.
duration: 30 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 1, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false}}

services:
  store: {instances: 2, threads: 4, time: {median: 90 ms, p99: 300 ms}}
  api: {instances: 2, threads: 8, time: {mean: 60 ms, distribution: exponential}, calls: [store], timeout: 1 s}

requests:
  - {name: devices, to: api, rate: 15/s, timeout: 2500 ms, retries: 1, backoff: 500 ms, buffer: 4}

faults:
  - {at: 6 s, kind: service_slow, target: instance 1 of store, factor: 10, duration: 6 s}
  - {at: 22 s, kind: service_errors, target: instance 2 of api, share: 50 %, duration: 5 s}

objectives:
  # Half of the attempts fail for 8 s out of 30, and a quarter for 5 s. In the worst case, no
  # retry succeeds.
  - requests.availability > 82 %
  # The retry buffer holds 4 requests, and 7 failed attempts per second each wait for 500 ms.
  - requests.availability < 99 %
  # Two attempts and the backoff between them.
  - max(requests.latency) < 5.5 s
