// Package disks computes the sizes of logs under retention, compaction and tiered storage, and finds the brokers
// whose disks fill up.
//
// It reads the record streams, the placement and the reassignments, the broker faults, the logs of package
// cleaners and the backlog of package uploads.
//
// It owns the peak disk usage, and the sizes of the logs on disks that became full. Only [Stage.SimulateDiskUsage]
// changes them. That method also moves the topology's cursor, and returns the resulting crashes for package faults.
// Nothing else changes the run.
//
// # Files
//
//   - log_sizes.go: the size of each partition at a given time.
//   - usage.go: the usage of each disk through the run.
//   - tiered_logs.go: the local part of a tiered partition.
//   - tiered_counts.go: the metrics of tiered storage at the end of the load.
package disks
