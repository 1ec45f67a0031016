package effects

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// RaiseProduceStalls records a stall in each topic of a producer.
func (log *Log) RaiseProduceStalls(p *scenario.Producer, stall time.Duration) {
	for _, t := range p.TopicIndexes() {
		log.RaiseLongestStall(t, stall)
	}
}

// A StallKind determines what happens to the records of a stall.
type StallKind uint8

const (
	WaitsInBuffer      StallKind = iota // the records fill the client's buffer and expire after delivery.timeout.ms
	WaitsForCommit                      // the application holds the records back, without a limit
	FailsInTransaction                  // the records are lost when their transaction is aborted
)

// PendingRequests describes the produce requests that get no response during a stall.
type PendingRequests struct {
	// brokers is the number of brokers that share the load when the stall begins. It is 0 if requests fail at once.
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
	KeepsLeader           bool // whether the leader only waited for a follower, so that no producer has to look for it
	PartitionNumber       int  // the stalled partition, or NoIndex if the stall covers several
	Requests              PendingRequests
}

// RecordStall records a write stall for the producer or forwarding group that writes the record
// stream.
func (log *Log) RecordStall(x StreamStall) {
	if group := log.Streams[x.StreamIndex].ForwardingGroupIndex; group != setup.NoIndex {
		log.forwardingStallsByGroup[group] = append(log.forwardingStallsByGroup[group], x)
		return
	}
	log.writeStalls = append(log.writeStalls, x)
}

// AddWriteStall adds a write stall of a producer.
func (log *Log) AddWriteStall(x StreamStall) { log.writeStalls = append(log.writeStalls, x) }

// RemoveWriteStalls removes the write stalls that a stage has replaced with other effects.
func (log *Log) RemoveWriteStalls(matches func(StreamStall) bool) {
	log.writeStalls = slices.DeleteFunc(log.writeStalls, matches)
}

// RaiseLongestStall raises the longest write stall of a topic to at least the given duration.
func (log *Log) RaiseLongestStall(topic int, stall time.Duration) {
	log.topicResults[topic].LongestProduceStall = max(log.topicResults[topic].LongestProduceStall, stall)
}

// AddWriteLimit caps the rate at which brokers accept a record stream.
func (log *Log) AddWriteLimit(l sendqueue.Limit) { log.writeLimits = append(log.writeLimits, l) }

// RemoveWriteLimits removes the write limits that a stage has replaced with other effects.
func (log *Log) RemoveWriteLimits(matches func(sendqueue.Limit) bool) {
	log.writeLimits = slices.DeleteFunc(log.writeLimits, matches)
}
