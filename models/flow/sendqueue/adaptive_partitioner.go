package sendqueue

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
)

// An adaptive partitioner sends fewer records to partitions with long queues. A slow lane therefore
// queues records only until the partitioner gives it no more than it accepts. All records share the
// producer's buffer, so the length of those queues decides whether records are dropped.

// setSettledQueues determines how many records each lane queues by the end of a step, before the
// partitioner diverts further ones. records is the number that enter the buffer in the step.
func (s *Stream) setSettledQueues(step timespan.Span, records float64) {
	healthy := s.healthyInflow(records)
	slowest := healthy
	slowWidth := 0.0
	since := step.From
	for i := range s.lanes {
		if l := &s.lanes[i]; l.capacityPerWidth() < healthy {
			slowest = min(slowest, l.capacityPerWidth())
			slowWidth += l.width
			if l.queued > 0 {
				since = min(since, l.queuedSince)
			}
		}
	}
	inflowSoFar := healthy * step.To.Sub(since).Seconds() / step.To.Sub(step.From).Seconds()
	weight := meanSlowPartitionWeight(slowWidth * float64(s.offered.PartitionCount()))
	for i := range s.lanes {
		l := &s.lanes[i]
		if s.weighsByRecords() {
			l.settled = l.width * s.settledQueueKgo(max(1, healthy/l.capacityPerWidth()), inflowSoFar)
		} else {
			l.settled = l.width * s.settledQueueJava(max(1, healthy/slowest), min(1, l.capacityPerWidth()/healthy),
				weight, inflowSoFar)
		}
	}
}

func (s *Stream) weighsByRecords() bool { return s.rules.Keyless == clientrules.StickyByBytes }

func (l *writeLane) capacityPerWidth() float64 { return max(l.capacity, backlog.Epsilon) / l.width }

// healthyInflow returns the records per unit of width that the lanes without a queue get, once all
// other lanes get only what they accept.
func (s *Stream) healthyInflow(records float64) float64 {
	healthy := max(records, backlog.Epsilon)
	for range s.lanes { // Each round finds further lanes that cannot take the diverted records.
		left := records
		width := 1.0
		for i := range s.lanes {
			if l := &s.lanes[i]; l.capacityPerWidth() < healthy {
				left -= l.capacity
				width -= l.width
			}
		}
		if width < MinLaneWidth || left/width <= healthy {
			break
		}
		healthy = left / width
	}
	return healthy
}

// settledQueueJava returns the records that a lane of width 1 queues in the Java client. A partition's
// weight is the longest queue + 1 − its own queue, in batches (pickPartitionJava in
// models/kafka/producer). The longest queue thus settles at ratio batches, where ratio is the rate of a
// healthy partition divided by that of the slowest. Until then its inflow falls with its length, so it
// grows with the square root of the inflow so far. speed is the lane's rate relative to a healthy one, and weight
// is the meanSlowPartitionWeight.
func (s *Stream) settledQueueJava(ratio, speed, weight, inflowSoFar float64) float64 {
	longest := min(weight*ratio, math.Sqrt(2*weight*inflowSoFar/s.recordsPerRound))
	return (float64(longest*(1-speed)) + float64(s.offered.Config.MaxInFlight)) * s.recordsPerRound
}

// meanSlowPartitionWeight returns the mean weight of equally slow partitions in the Java client. They
// take turns as the longest queue, which raises it above 1. The factor is fitted to the simulation in
// TestMeanSlowPartitionWeight.
func meanSlowPartitionWeight(partitions float64) float64 {
	return 1 + float64(0.63*math.Log(max(1, partitions)))
}

// settledQueueKgo is settledQueueJava for franz-go, whose weight is 1 / (buffered records + 1)
// (stickyPartitionKgo in models/kafka/producer). Records arrive in runs, so a queue holds at least one.
func (s *Stream) settledQueueKgo(ratio, inflowSoFar float64) float64 {
	queues := float64(s.offered.PartitionCount() * s.producer.Instances)
	run := max(1, float64(producer.KgoBytesPerStickyPartition)/float64(max(1, s.producer.RecordSize.Mean)))
	return (min(ratio, math.Sqrt(2*inflowSoFar/queues)) + run) * queues
}
