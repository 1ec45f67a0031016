package sendqueue

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Stream holds the part of a Queue that belongs to one record stream.
type Stream struct {
	index               int                 // as passed to AddStream
	offered             recordstream.Stream // the record stream at the application's rate
	producer            *scenario.Producer
	rules               clientrules.Producer
	lanes               []writeLane
	spareLanes          []writeLane // memory for rebuildLanes
	isAdaptive          bool        // the partitioner prefers partitions with short queues
	recordsPerRound     float64     // records in one batch per partition and producer instance
	share               float64     // fraction of the client's new records that belong to the stream
	offeredInStep       float64
	acceptedInStep      float64
	acceptedSinceCharge float64 // accepted records that TakeAccepted has not yet returned
	// scaled to the whole producer, like the rate curve of a record stream
	acceptedRate  recordstream.CurveBuilder
	delay         recordstream.Delay
	longestAckGap timespan.Span
	outcomes      TopicOutcome
}

// QueuedRecords returns the number of the stream's records in the buffer.
func (s *Stream) QueuedRecords() (n float64) {
	for i := range s.lanes {
		n += s.lanes[i].queued
	}
	return n
}

// QueuedIn returns how many records are queued for a part of the stream. s may be nil.
func (s *Stream) QueuedIn(start, width float64) float64 {
	part := writeLane{start: start, width: width}
	for i := 0; s != nil && i < len(s.lanes); i++ {
		part.inherit(&s.lanes[i])
	}
	return part.queued
}

// AcceptedMultipleIn returns the multiple of an even share that a part of the stream had of the records that the
// brokers accepted in the last step.
func (s *Stream) AcceptedMultipleIn(start, width float64) float64 {
	if s.acceptedInStep == 0 {
		return 1
	}
	records := 0.0
	for i := range s.lanes {
		l := &s.lanes[i]
		records += l.accepted * l.overlapWith(start, width) / l.width
	}
	return records / s.acceptedInStep / width
}

// Delay returns the stream's delay, or nil if no record was delayed.
func (s *Stream) Delay() *recordstream.Delay {
	if s.delay.DelayedRecords == 0 {
		return nil
	}
	return &s.delay
}

// Index returns the index with which the stream was added.
func (s *Stream) Index() int { return s.index }

// IsAdaptive reports whether the partitioner prefers partitions with short queues.
func (s *Stream) IsAdaptive() bool { return s.isAdaptive }

// OfferedRecords returns how many records the application sends to the stream in a period.
func (s *Stream) OfferedRecords(period timespan.Span) float64 {
	return s.offered.RecordsBetween(period.From, period.To)
}

// TakeAccepted returns how many records the brokers have accepted since the last call.
func (s *Stream) TakeAccepted() (records float64) {
	records = s.acceptedSinceCharge
	s.acceptedSinceCharge = 0
	return records
}

// OldestRecordAge returns the age of the oldest record in the buffer, or 0 if there is none.
func (s *Stream) OldestRecordAge() (age time.Duration) {
	for i := range s.lanes {
		if s.lanes[i].queued > 0 {
			age = max(age, s.lanes[i].delay)
		}
	}
	return age
}

// AcceptedRate returns the rate at which the brokers accepted the stream, scaled to the whole producer.
func (s *Stream) AcceptedRate() *workload.Curve { return s.acceptedRate.Curve() }

// LongestAckGap returns the longest period in which a partition got no acknowledgement.
func (s *Stream) LongestAckGap() timespan.Span { return s.longestAckGap }
