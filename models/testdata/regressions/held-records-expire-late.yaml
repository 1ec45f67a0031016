# Writes stall for about 160 s. The transactional producer holds new records back while its commit
# is blocked, so their delivery.timeout.ms (120 s) does not expire. Only the few records of the
# blocked transaction do. If held records expired too, 40 s of records for at least one of the six
# partitions would be lost, which is 133 records.
# model: flow
scenario: held-records-expire-late
duration: 5 min
drain: 1 min
replications: 4
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 20/s, record_size: 1 KiB, keys: {count: 10000}, config: {transactional.id: app}}]
consumers: [{group: readers, topics: [events], members: 2, processing: {time: 1 ms}}]
faults:
  - {at: 10 s, kind: machine_loss, target: broker 1}
  - {at: 120 s, kind: broker_crash, target: broker 2, duration: 150 s}
expect:
  - max(produce.stall) > 120 s
  - records.lost.expired < 60
