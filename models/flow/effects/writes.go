package effects

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// A StallKind determines what happens to the records of a stall.
type StallKind uint8

// The kinds of stalls.
const (
	WaitsInBuffer      StallKind = iota // the records fill the client's buffer and expire after delivery.timeout.ms
	WaitsForCommit                      // the application holds the records back, without a limit
	FailsInTransaction                  // the records are lost when their transaction is aborted
	// FailsInClient means that the client gives the records up, because it has no retries left or finds no leader.
	FailsInClient
)

// Fails reports whether all records of such a stall are lost.
func (k StallKind) Fails() bool { return k == FailsInTransaction || k == FailsInClient }

// PendingRequests describes the produce requests that get no response during a stall.
type PendingRequests struct {
	// Brokers is the number of brokers that share the load when the stall begins. It is 0 if requests fail at once.
	Brokers int
	// AreResent is true if the leader also leaves the retries unanswered, because it waits for a follower.
	AreResent bool
}

// A StreamStall is a period in which a fraction of one producer's records for one topic is not
// acknowledged.
type StreamStall struct {
	timespan.Span
	StallsNewRecordsUntil sim.Time // time until which newly produced records join the stall
	StreamIndex           int
	RecordFraction        float64
	Kind                  StallKind
	Cause                 *breakdown.Cause // required in a run that measures waits
	FailureWay            way.Way          // how the records are lost if Kind.Fails
	// whether the leader only waited for a follower, so that no producer has to look for it
	KeepsLeader     bool
	PartitionNumber int // the stalled partition, or NoIndex if the stall covers several
	Requests        PendingRequests
}

// AddWriteStall adds a stall for the producer or forwarding group that writes its record stream.
func (log *Log) AddWriteStall(x StreamStall) {
	if group := log.Streams[x.StreamIndex].ForwardingGroupIndex; group != setup.NoIndex {
		log.forwardingStallsByGroup[group] = append(log.forwardingStallsByGroup[group], x)
		return
	}
	log.writeStalls = append(log.writeStalls, x)
}

// RemoveWriteStalls removes the write stalls that a stage has replaced with other effects.
func (log *Log) RemoveWriteStalls(matches func(StreamStall) bool) {
	log.writeStalls = slices.DeleteFunc(log.writeStalls, matches)
}

// ReplaceWriteStall replaces the stall at an index of WriteStalls.
func (log *Log) ReplaceWriteStall(index int, x StreamStall) { log.writeStalls[index] = x }

// ScaleWriteStalls multiplies the fraction of a stream's records that stall, from an index of WriteStalls on.
func (log *Log) ScaleWriteStalls(first, stream int, factor float64) {
	for i := first; i < len(log.writeStalls); i++ {
		if x := &log.writeStalls[i]; x.StreamIndex == stream {
			x.RecordFraction *= factor
		}
	}
}

// WriteStalls returns the stalls of producers, in the order in which they were added.
func (log *Log) WriteStalls() []StreamStall { return log.writeStalls }

// ForwardingStallsOf returns the stalls of the records that a group forwards.
func (log *Log) ForwardingStallsOf(group int) []StreamStall {
	return log.forwardingStallsByGroup[group]
}
