// Package cleaners computes the sizes of compacted logs and the work of the log cleaners, with models/compaction.
//
// It simulates the cleaners of the busiest brokers, with the replicas that they have at the start. Reassignments
// scale their load. A partition on none of these brokers takes the history of a similar partition of its topic.
//
// It reads the record streams, the placement and the reassignments, and from package faults the brokers that halt
// with a full disk. It owns the resulting [Logs], and changes nothing outside itself.
//
// The simulation runs on first use, with the streams as they are then. [Stage.ApplyReassignments] and
// [Stage.DiscardIfOutdated] renew it. stage.go has these methods, simulator.go the simulation and logs.go its result.
package cleaners
