# Question: How durable is a cluster over a year?
#
# Hard disks hold a week of archived records. One disk in ten fails each year. A replacement arrives
# within hours, and then re-replicates for a day or two.
#
# What happens:
# - The longer a replica is missing, the more likely it is that the other two fail meanwhile. The
#   probability is still only one in several million per year.
# - No group consumes the archive, so a lost partition loses its whole week of records.
#
# Look at:
# - under_replicated.time: the days that re-replication takes.
# - loss.probability next to the mean loss: losses are rare but large.
#
# Try:
#   --set topics.archive.replication_factor=2 --set topics.archive.config.min.insync.replicas=1
scenario: disks-copied-slowly
description: Failed hard disks take days to re-replicate. The yearly chance of losing all three replicas is one in millions.
duration: 8760 h
replications: 200
seed: 1

cluster: {kafka: "4.3", brokers: 9, controllers: 3, racks: 3, hardware: d2.xlarge-2016}

topics:
  - {name: archive, partitions: 90, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 604800000}}

producers:
  - {name: archive, topic: archive, instances: 10, rate: 20k/s, record_size: 1 KiB, client: java, config: {acks: all, delivery.timeout.ms: 600000}}

faults:
  - {process: exponential, mtbf: 88000 h, each: broker, kind: disk_loss, duration: {lognormal: {median: 6 h, p99: 120 h}}}

objectives:
  - durability.acked.nines >= 9
  - P(records.lost.acked > 0) <= 0.001 %

expect:
  # The 90 partitions use at most 27 replica sets, each with one broker per rack. A set is lost 6 x
  # rate^3 x downtime^2 times per year, with a downtime of a day or two per replica. That is at most
  # 6 x 0.1^3 x (1.5 / 365)^2 x 27 = 3e-6.
  - loss.probability > 0.00000001
  - loss.probability < 0.00001
