// Package load computes the network, disk and CPU load of each broker, with the formulas of package brokerload.
//
// The regular load is computed on demand. For that the package reads the record streams, the topology, the broker
// states and network partitions of package faults, and the work of package cleaners.
//
// It owns only the lists of [Extra], [Reservation] and [CopyWait], which later stages fill and which catchup clears
// before each of its passes. [Stage.SteadyIntervals] replays the leaders and moves the topology's cursor. Nothing
// else changes the run.
//
// # Files
//
//   - intervals.go: each broker's share of each stream, in the periods in which it is constant. cross_zone.go
//     adds the racks of clients, and background.go the log cleaners and uploads.
//   - traffic.go and extra.go: the regular and the temporary traffic of a broker, in bytes/s.
//   - cpu_costs.go: the CPU time of produce and fetch requests.
//   - capacity.go: the resources that one record needs, for finding overloads.
//   - peak_demand.go: the same resources summed up for the busiest machine, for capacity plans.
//   - mean_load.go: the mean load of a cluster's brokers, and what their page cache holds.
//   - fetch_queues.go: how long replication waits for a busy leader, and behind replicas that catch up.
//   - usage.go: whose traffic uses a resource.
package load
