package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A recordStream is the flow of records from one producer to one topic.
type recordStream struct {
	producerIndex, topicIndex int
	producerClientIndex       int                  // index into precomputedScenario.producers; noIndex if a group forwards the records
	forwardingGroupIndex      int                  // index of the group that forwards the record stream, or noIndex
	sourceStreamIndex         int                  // index of the stream that this one forwards or replaces after failover; else its own index
	rateCurve                 *workload.Curve      // the producer's total record rate
	fractionOfProducerRate    float64              // share of the producer's records that go to this topic
	typicalRate               float64              // mean records/s that the scenario offers, without bursts and over a whole diurnal period
	recordFractionByPartition []float64            // fraction of the records that goes to each partition; nil if they are spread evenly
	partitioning              *partitioningHistory // how recordFractionByPartition changes; nil unless the topic gains partitions
	partitionCount            int
	config                    *scenario.ProducerConfig // settings of the clients that write the record stream
	meanRecordBytes           unit.Bytes               // mean record size on the wire, after compression
	producerDelay             *producerDelay           // how long the records wait in the producer's backlog; nil if they never do
	dropPeriods               []timespan.Span          // periods of this run in which the producer drops records
	steerings                 []steering               // stalls of this run during which the partitioner steers records
	oversizedPeriods          []oversizedPeriod        // periods of this run in which some records are rejected as too large
	isRerouted                bool                     // the producer writes to this topic only during activePeriods, due to failover or evacuation
	activePeriods             []timespan.Span          // periods in which the producer writes to this topic; used only if isRerouted is set
	integralCache             [2]cachedIntegral        // the two most recently computed integrals of rateCurve
	oldestCacheIndex          int                      // index of the older entry of integralCache
}

// A cachedIntegral is the cumulative number of records of a rate curve at one time.
type cachedIntegral struct {
	at      sim.Time
	records float64
}

// newStream returns a record stream that spreads a producer's records over a topic's partitions, by
// key or evenly.
func (p *precomputedScenario) newStream(producer, topic int, fraction float64, curve *workload.Curve) recordStream {
	from := &p.spec.Producers[producer]
	s := recordStream{
		producerIndex: producer, forwardingGroupIndex: noIndex, topicIndex: topic, rateCurve: curve, fractionOfProducerRate: fraction, partitionCount: p.spec.Topics[topic].Partitions,
		meanRecordBytes: compressedSize(from, &from.Config), config: &from.Config, typicalRate: fraction * from.Rate.MeanRate(0, p.spec.Duration),
	}
	if from.Keys.Count > 0 {
		s.recordFractionByPartition = p.partitionShareCache.RecordFractionsByPartition(from.Keys, s.partitionCount)
	}
	return s
}

// compressedSize returns the mean size of a producer's records after compression with the given
// client settings.
func compressedSize(p *scenario.Producer, c *scenario.ProducerConfig) unit.Bytes {
	return max(1, unit.Bytes(float64(p.RecordSize.Mean)*c.CompressionRatio))
}

// recordsBetween returns the number of records that the record stream delivers to its topic between
// two times.
func (s *recordStream) recordsBetween(from, to sim.Time) float64 {
	if s.oversizedPeriods == nil {
		return s.sentRecords(from, to)
	}
	rejected, _ := s.oversizedRecords(from, to)
	return s.sentRecords(from, to) - rejected
}

// sentRecords is like recordsBetween, but includes the records that are rejected as too large.
func (s *recordStream) sentRecords(from, to sim.Time) float64 {
	n := s.offeredRecords(from, to)
	for _, h := range s.dropPeriods {
		if a, b := max(from, h.From), min(to, h.To); a < b {
			n -= s.offeredRecords(a, b)
		}
	}
	return s.fractionOfProducerRate * n
}

// offeredRecords returns the number of records that the producer offers to all of its topics
// between two times, counting only periods in which the record stream is active.
func (s *recordStream) offeredRecords(from, to sim.Time) float64 {
	if !s.isRerouted {
		return s.cumulativeRecords(to) - s.cumulativeRecords(from)
	}
	n := 0.0
	for _, w := range s.activePeriods {
		if a, b := max(from, w.From), min(to, w.To); a < b {
			n += s.rateCurve.Integral(b) - s.rateCurve.Integral(a)
		}
	}
	return n
}

// cumulativeRecords returns the integral of the record stream's rate curve up to the given time.
// Results are cached, because callers use each time as the end of one interval and as the start of
// the next.
func (s *recordStream) cumulativeRecords(at sim.Time) float64 {
	for i := range s.integralCache {
		if s.integralCache[i].at == at {
			return s.integralCache[i].records
		}
	}
	n := s.rateCurve.Integral(at)
	s.integralCache[s.oldestCacheIndex] = cachedIntegral{at, n}
	s.oldestCacheIndex = 1 - s.oldestCacheIndex
	return n
}

// isActiveAt reports whether the producer writes to the stream's topic at the given time.
func (s *recordStream) isActiveAt(at sim.Time) bool {
	return !s.isRerouted || slices.ContainsFunc(s.activePeriods, func(w timespan.Span) bool { return w.From <= at && at < w.To })
}

// rateAt returns the record stream's records per second at the given time.
func (s *recordStream) rateAt(at sim.Time) float64 {
	if !s.isActiveAt(at) {
		return 0
	}
	return s.fractionOfProducerRate * float64(s.rateCurve.Rate(at)) * (1 - s.oversizedFractionAt(at))
}

// peakRate returns an upper bound on the record stream's records per second between two times.
func (s *recordStream) peakRate(from, to sim.Time) float64 {
	if !s.isRerouted {
		return s.fractionOfProducerRate * float64(s.rateCurve.MaxRate(from, to))
	}
	most := 0.0
	for _, w := range s.activePeriods {
		most = max(most, float64(s.rateCurve.MaxRate(max(from, w.From), min(to, w.To))))
	}
	return s.fractionOfProducerRate * most
}

// recordFractionOfPartition returns the fraction of the record stream that goes to a partition.
func (s *recordStream) recordFractionOfPartition(partition int) float64 {
	if s.recordFractionByPartition == nil {
		return 1 / float64(s.partitionCount)
	}
	return s.recordFractionByPartition[partition]
}
