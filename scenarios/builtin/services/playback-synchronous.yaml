# Question: Should a service call another directly or use a queue?
#
# Devices report playback events. The API calls a processor, which writes to Cassandra and EVCache.
# Every caller waits for the response.
#
# What happens: at 20 s, one of six Cassandra nodes becomes 50 times slower. Each call to it blocks
# a processor thread for a second, and soon all threads are waiting for that node. The API's threads
# then wait for the processor, and devices get no response. They retry, and drop what does not fit
# into their small buffers. The five healthy nodes are nearly idle. After the node recovers, the
# outage continues for another half minute, while the services work through calls that have already
# timed out.
#
# Look at requests.dropped, requests.failed and service.busy. The summary names the service that ran
# out of threads, and its busiest dependency.
#
# Try:
#   kafkasim compare playback-synchronous playback-queued
#   --set services.processor.timeout="100 ms"
#       Calls to the slow node time out sooner.
#   --set services.processor.threads=32
#       Four times as many calls can wait.
scenario: playback-synchronous
description: Services call each other synchronously, and one slow Cassandra node takes the API down.
duration: 150 s
drain: 1 min
warmup: 5 s
replications: 12

cluster: {brokers: 3, racks: 3}
topics: [{name: plays, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]

services:
  cassandra: {instances: 6, threads: 4, time: {median: 10 ms, p99: 60 ms}}
  evcache: {instances: 3, threads: 16, time: 0.3 ms}
  processor: {instances: 10, threads: 8, time: 1 ms, calls: [cassandra, evcache], timeout: 1 s, retries: 2}
  api: {instances: 10, threads: 16, time: 0.5 ms, calls: [processor], timeout: 2 s}

requests:
  - name: devices
    to: api
    rate: {shape: constant, rate: 500/s, bursts: [{at: 80 s, factor: 3, hold: 15 s}]}
    timeout: 5 s
    retries: 3
    backoff: 1 s
    buffer: 500

faults:
  - {at: 20 s, kind: service_slow, target: instance 3 of cassandra, factor: 50, duration: 30 s}
  - {at: 110 s, kind: broker_crash, target: broker 1, duration: 20 s}

objectives:
  - requests.availability >= 99.95 %
  - max(view.age) < 1 min

expect:
  # The 30 s with a slow node at 500/s are 17 % of all requests. At most as many again fail while
  # the queues drain.
  - requests.availability > 66 %
  # Each request holds one of the processor's 80 threads for 0.2 s on average, so at most 400 of
  # 500 requests per second complete.
  - requests.availability < 96 %
