// Package faults determines which brokers, controllers, links and producer instances the faults of a run hit,
// and when they are back. Later stages compute what the faults cost.
//
// The steps are [Stage.Start], [Stage.ResolveTargets] and [Stage.SimulateQuorums]. ResolveTargets is repeated
// when reassignments or full disks change the targets.
//
// It reads the scenario, the topology and the rates of the record streams.
//
// It owns the broker faults, controller outages, network partitions, producer crashes and quorum histories.
// Package catchup amends the broker faults, only through the methods in amendments.go. Package incidents
// records the deposed leaders of a network partition, through the methods of [NetworkPartition].
//
// Outside itself, it records the changes of topics in the topology and in the run's Spec, adds the discovery of
// new partitions to the record streams, moves the topology's cursor, and warns of a lost quorum. It returns the
// warnings about skipped faults to its caller.
//
// # Files
//
//   - broker_fault.go: a resolved fault, and the times of its phases.
//   - targets.go: the loop over the faults, and the selection of brokers. rolling_restart.go and replacement.go
//     handle those two kinds, and recovery.go adds the time of log recovery.
//   - controller_quorum.go: faults of controllers, and the active controller over time.
//   - network_partition.go: a resolved network partition. network_sides.go puts the nodes on its sides.
//   - producer_crash.go: producer instances that crash, alone or with their zone.
//   - add_partitions.go: when producers discover new partitions.
//   - broker_state.go and cluster_outage.go: which brokers and clusters are down at a given time.
package faults
