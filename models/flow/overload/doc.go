// Package overload limits writes to the capacity of the brokers' CPUs, networks and disks. It advances together
// with the producers' send queues, which package producers passes to Stage.Simulate.
//
// It reads the brokers' states and traffic (packages faults and load), the degraded periods, the record streams and
// the topology. It owns the list of overloaded resources.
//
// Outside itself, it advances the send queues, and adds the write limits of forwarding groups and the read limits of
// all groups to the effects.Log. It also adds warnings and moves the topology's time cursor.
//
//   - simulator.go runs the periods and turns each allocation into limits.
//   - schedule.go chooses the periods, within a budget of work.
//   - resources.go tracks the capacity, the burst credit and the backlog of each resource, and what log cleaners
//     and replicas that catch up take from it.
//   - shares.go divides the capacity among the producers by weighted max-min fairness.
//   - users.go names whose traffic uses a resource for which writes wait.
//   - report.go names the overloaded resources in warnings and results.
package overload
