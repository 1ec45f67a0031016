# The operator replaces broker 1, but the new broker cannot reach the active controller and exits.
# Its replicas stay out of sync from the fault until the end of the run.
# model: flow
scenario: replacement-finds-no-controller
replications: 2
duration: 10 min
cluster: {brokers: 6, operator: {replace_after: 10 s}}
topics: [{name: events, partitions: 6, replication_factor: 3}]
faults:
  - {at: 0 s, kind: disk_loss, target: broker 1}
  - {at: 0 s, kind: partition, between: [[broker 1], [active controller]]}
expect:
  - min(under_replicated.time) > 9 min
