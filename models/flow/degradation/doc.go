// Package degradation simulates clusters with a slow network, disk or CPU, or with connections that limit their
// throughput. It divides the run into periods with the same faults, and has the batch model sample the throughput
// and the latency of each (models/flow/impact).
//
// It reads the scenario's degrading faults, the resolved broker faults, the record streams and the topology. It owns
// the sampled periods, from which later stages take latencies, fetch limits and slowed machines.
//
// Outside itself, it adds write limits, duplicates, replica stalls and topic counts to the effects.Log, and read
// outages through incidents.Stage.DelayReads. It also adds warnings and moves the topology's time cursor.
//
//   - targets.go resolves the nodes and clients that each fault affects.
//   - busy_connections.go treats a cluster as degraded if its socket buffers or queued requests limit it.
//   - disk.go finds when a page cache stops absorbing a slow disk.
//   - periods.go divides the run into periods and samples them.
//   - writes.go turns a sample into write limits, stalls and duplicates.
//   - replication.go lets slow followers fall behind, leave the ISR and catch up.
//   - slowdown.go gives the utilization of a slowed machine.
package degradation
