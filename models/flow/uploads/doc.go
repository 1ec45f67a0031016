// Package uploads computes how far the uploads of tiered topics to the object store fall behind, during an outage
// of the store or because the copier threads, the quota or the broker are too slow.
//
// It reads the record streams, the placement, the broker states of package faults and the mean load of package
// load. The sizes of logs come from a [LogSizeFunc], because package disks depends on this one.
//
// It owns the [History] of the backlog. [Stage.Simulate] replaces that history and moves the topology's cursor.
// [Stage.Finish] also adds the difference from the usual upload traffic to package load, and a warning to the run.
//
// stage.go has these two methods, simulator.go the simulation and history.go its result.
package uploads
