# Question: How are records lost without a broker failure?
#
# librdkafka stores an offset as soon as the application receives the record, and commits the stored
# offsets in the background every 5 s. These workers take 500 records per call and need 15 s for
# them, so a commit usually covers records that are not processed yet. A crash skips those records.
#
# Look at records.lost.skipped. The objective passes if the application stores the offsets itself:
#
#   --set consumers.workers.config.enable.auto.offset.store=false
scenario: python-consumer-crash
description: Python consumers crash while they work through a backlog, and skip records that librdkafka has already committed.
duration: 80 s
drain: 3 min
replications: 30

cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics:
  - {name: orders, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - name: shop
    topic: orders
    rate: {shape: steps, steps: [{at: 0 s, rate: 600/s}, {at: 10 s, rate: 10/s}]}
    record_size: 500 B
    keys: {count: 10000}
consumers:
  - group: workers
    topics: [orders]
    members: 3
    client: librdkafka
    processing: {time: 30 ms, batch: 500}
    config: {auto.offset.reset: earliest}
faults:
  - {at: 30 s, kind: consumer_crash, target: members of workers, duration: 5 s}

objectives:
  - records.lost.skipped == 0
expect:
  # Each of the three workers loses at most the batch that it holds.
  - max(records.lost.skipped) <= 1500
  - max(records.lost.skipped) > 0
  - records.lost.acked == 0
