// Package catchup simulates the replicas that copy data, partition by partition: those of reassignments, and those
// of brokers that return after a fault. It also runs each cluster's operator, whose decisions depend on which
// replicas are in sync.
//
// It reads the record streams, the placement, the faults, the log sizes of package disks and the background
// traffic of package load.
//
// It owns the progress of reassignments and rolling restarts, the operators and their logs, and the [Contention]
// between new records and catch-up traffic.
//
// Only [Stage.Simulate] changes anything. Outside the package, it
//
//   - replaces the topology's reassignments and moves its cursor;
//   - replaces the extra traffic, the reservations and the copy waits of package load;
//   - amends the broker faults through the methods in faults/amendments.go, with catch-up times, waits for a
//     controller, and the restarts and replacements that an operator causes;
//   - warns of brokers that cannot register, and of faults whose target an operator has already stopped.
//
// # Files
//
//   - jobs.go: the work to do. restart.go finds the data that returning brokers have missed.
//   - simulator.go: the steps in which the jobs advance.
//   - regular_load.go, bandwidth.go and fair_share.go: the traffic of in-sync replicas, the capacity that machines,
//     fetchers and throttles leave, and its division among the lagging replicas.
//   - connectivity.go and tiered.go: waits for a controller, a network partition or the object store.
//   - operator.go and operator_state.go: the operator's actions, and the state that it observes.
//   - contention.go and reassignment_details.go: the effect on clients, and what limited each reassignment.
//   - rejoin_stalls.go: high watermarks that wait for a restarted follower.
package catchup
