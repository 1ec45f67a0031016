// Package recordstream describes the records that one producer writes to one topic in the flow model: how
// many there are in any period, and which partitions receive them. Streams connect the model's stages.
// The comment of package setup lists the stages that change them.
//
// The package reads the scenario only in New, and draws no random numbers.
package recordstream

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Stream is the flow of records from one producer to one topic.
//
// The exported fields describe the stream and when it is active. The rate and its division among the
// partitions change only through methods. Reading a rate updates a cache, so a Stream is not safe for
// concurrent use: each run works on its own copy.
type Stream struct {
	ProducerIndex, TopicIndex int
	ProducerClientIndex       int // index of the client that writes the stream; NoIndex if a group forwards it
	ForwardingGroupIndex      int // index of the group that forwards the stream, or NoIndex
	// SourceStreamIndex is the index of the stream that this one forwards or replaces after a failover.
	// Otherwise it is the stream's own index.
	SourceStreamIndex int

	Config                 *scenario.ProducerConfig // settings of the clients that write the stream
	Requests               *brokerload.Requests
	MeanRecordBytes        unit.Bytes // mean record size on the wire, after compression
	FractionOfProducerRate float64    // share of the producer's records that go to this topic
	// TypicalRate is the mean records/s that the scenario offers, without bursts and over a whole diurnal period.
	TypicalRate float64

	DropPeriods   []timespan.Span // periods in which the producer drops records
	IsRerouted    bool            // due to failover or evacuation, the stream is active only during ActivePeriods
	ActivePeriods []timespan.Span // used only if IsRerouted is set
	// WriterPeriod limits a forwarded stream to the time before or after the failover of a group. It is nil without a
	// failover, and once the stream has the rate of the simulated group.
	WriterPeriod *timespan.Span

	rateCurve        *workload.Curve
	integralCache    [2]cachedIntegral // the two most recently used integrals of rateCurve
	oldestCacheIndex int               // index of the older entry of integralCache
	rateCache        cachedRate
	delay            *Delay
	oversizedPeriods []oversizedPeriod

	partitionCount            int
	recordFractionByPartition []float64
	partitioning              *Partitioning
	steerings                 []Steering
}

// NoIndex is the value of a client or group index that refers to nothing.
const NoIndex = -1

// A cachedIntegral is the cumulative number of records of a rate curve at one time.
type cachedIntegral struct {
	at      sim.Time
	records float64
}

// A cachedRate is the value of a rate curve at one time.
type cachedRate struct {
	curve *workload.Curve
	at    sim.Time
	rate  float64
}

// New returns a stream that spreads a fraction of a producer's records over a topic's partitions, by key
// or evenly. curve is the rate of the whole producer.
func New(
	spec *scenario.Spec,
	producer, topic int,
	fraction float64,
	curve *workload.Curve,
	keyShares *workload.PartitionFractionCache,
) Stream {
	from := &spec.Producers[producer]
	s := Stream{
		ProducerIndex: producer, ForwardingGroupIndex: NoIndex, TopicIndex: topic, rateCurve: curve,
		FractionOfProducerRate: fraction, partitionCount: spec.Topics[topic].Partitions,
		MeanRecordBytes: CompressedSize(from, &from.Config), Config: &from.Config,
		Requests:    brokerload.RequestsOf(spec, from, topic, fraction),
		TypicalRate: fraction * from.Rate.MeanRate(0, spec.Duration),
	}
	if from.Keys.Count > 0 {
		s.recordFractionByPartition = keyShares.RecordFractionsByPartition(from.Keys, s.partitionCount)
	}
	return s
}

// SetWriter gives the stream the client library and the settings of the group that forwards it.
func (s *Stream) SetWriter(spec *scenario.Spec, writer *scenario.Producer) {
	p := spec.Producers[s.ProducerIndex]
	p.Client = writer.Client
	p.Config = writer.Config
	s.Config = &writer.Config
	s.MeanRecordBytes = CompressedSize(&p, s.Config)
	s.Requests = brokerload.NewRequests(&p, &spec.Clusters[spec.Topics[s.TopicIndex].Cluster], s.partitionCount, 0)
}

// CompressedSize returns the mean size of a producer's records after compression with the given
// client settings.
func CompressedSize(p *scenario.Producer, c *scenario.ProducerConfig) unit.Bytes {
	return max(1, unit.Bytes(float64(p.RecordSize.Mean)*c.CompressionRatio))
}

// RateCurve returns the total record rate of the stream's producer.
func (s *Stream) RateCurve() *workload.Curve { return s.rateCurve }

// Delay returns how long the records wait in the producer, or nil if they never do.
func (s *Stream) Delay() *Delay { return s.delay }

// SetAcceptedRate replaces the record stream's rate curve and its delay in the producer.
func (s *Stream) SetAcceptedRate(curve *workload.Curve, delay *Delay) {
	s.rateCurve = curve
	s.integralCache = [2]cachedIntegral{}
	s.delay = delay
}

// RecordsBetween returns the number of records that the record stream delivers to its topic between
// two times.
func (s *Stream) RecordsBetween(from, to sim.Time) float64 {
	if s.oversizedPeriods == nil {
		return s.SentRecords(from, to)
	}
	rejected, _ := s.OversizedRecords(from, to)
	return s.SentRecords(from, to) - rejected
}

// SentRecords is like RecordsBetween, but includes the records that are rejected as too large.
func (s *Stream) SentRecords(from, to sim.Time) float64 {
	n := s.OfferedRecords(from, to)
	for _, h := range s.DropPeriods {
		if a, b := max(from, h.From), min(to, h.To); a < b {
			n -= s.OfferedRecords(a, b)
		}
	}
	return s.FractionOfProducerRate * n
}

// OfferedRecords returns the number of records that the producer offers to all of its topics
// between two times, counting only periods in which the record stream is active.
func (s *Stream) OfferedRecords(from, to sim.Time) float64 {
	if w := s.WriterPeriod; w != nil {
		from, to = min(max(from, w.From), w.To), min(max(to, w.From), w.To)
	}
	if !s.IsRerouted {
		return s.cumulativeRecords(to) - s.cumulativeRecords(from)
	}
	n := 0.0
	for _, w := range s.ActivePeriods {
		if a, b := max(from, w.From), min(to, w.To); a < b {
			n += s.rateCurve.Integral(b) - s.rateCurve.Integral(a)
		}
	}
	return n
}

// cumulativeRecords returns the integral of the record stream's rate curve up to the given time.
// Results are cached, because callers use each time as the end of one interval and as the start of
// the next.
func (s *Stream) cumulativeRecords(at sim.Time) float64 {
	for i := range s.integralCache {
		if s.integralCache[i].at == at {
			s.oldestCacheIndex = 1 - i
			return s.integralCache[i].records
		}
	}
	n := s.rateCurve.Integral(at)
	s.integralCache[s.oldestCacheIndex] = cachedIntegral{at, n}
	s.oldestCacheIndex = 1 - s.oldestCacheIndex
	return n
}

// IsActiveAt reports whether the producer writes to the stream's topic at the given time.
func (s *Stream) IsActiveAt(at sim.Time) bool {
	if s.WriterPeriod != nil && !s.WriterPeriod.Contains(at) {
		return false
	}
	return !s.IsRerouted ||
		slices.ContainsFunc(s.ActivePeriods, func(w timespan.Span) bool { return w.From <= at && at < w.To })
}

// RateAt returns the record stream's records per second at the given time.
func (s *Stream) RateAt(at sim.Time) float64 {
	if !s.IsActiveAt(at) {
		return 0
	}
	if s.rateCache.at != at || s.rateCache.curve != s.rateCurve { // A rebalance reads one rate for every partition.
		s.rateCache = cachedRate{s.rateCurve, at, float64(s.rateCurve.Rate(at))}
	}
	return s.FractionOfProducerRate * s.rateCache.rate * (1 - s.OversizedFractionAt(at))
}

// PeakRate returns an upper bound on the record stream's records per second between two times.
func (s *Stream) PeakRate(from, to sim.Time) float64 {
	if w := s.WriterPeriod; w != nil {
		from, to = max(from, w.From), min(to, w.To)
		if from > to {
			return 0
		}
	}
	if !s.IsRerouted {
		return s.FractionOfProducerRate * float64(s.rateCurve.MaxRate(from, to))
	}
	most := 0.0
	for _, w := range s.ActivePeriods {
		most = max(most, float64(s.rateCurve.MaxRate(max(from, w.From), min(to, w.To))))
	}
	return s.FractionOfProducerRate * most
}

// RerouteTo sends the stream's records of the given periods to another stream instead.
func (s *Stream) RerouteTo(other *Stream, periods []timespan.Span) {
	moved := timespan.Intersect(s.ActivePeriods, periods)
	other.ActivePeriods = timespan.Union(slices.Concat(other.ActivePeriods, moved))
	s.ActivePeriods = timespan.Subtract(s.ActivePeriods, moved)
}

// SetDropPeriods sets the periods in which the stream's producer drops all new records.
func (s *Stream) SetDropPeriods(periods []timespan.Span) { s.DropPeriods = periods }

// CopyActivePeriods gives a forwarded record stream the same active periods as its source stream.
func (s *Stream) CopyActivePeriods(original *Stream) { s.ActivePeriods = original.ActivePeriods }

// CopyActiveAndDropPeriods gives a forwarded record stream the same active periods as its source
// stream, and the same periods in which records are dropped.
func (s *Stream) CopyActiveAndDropPeriods(original *Stream) {
	s.IsRerouted = original.IsRerouted
	s.ActivePeriods = original.ActivePeriods
	s.DropPeriods = original.DropPeriods
	s.oversizedPeriods = original.oversizedPeriods
}

// TimeAtRecordCount returns the time at which a partition has received the given number of records
// from the record stream, or Never.
func (s *Stream) TimeAtRecordCount(partition int, records float64) sim.Time {
	low, high := sim.Time(0), s.rateCurve.End()
	if s.RecordFractionOfPartition(partition)*s.RecordsBetween(low, high) <= records {
		return sim.Never
	}
	for high > low+1 {
		if middle := low + (high-low)/2; s.RecordFractionOfPartition(partition)*s.RecordsBetween(0,
			middle) <= records {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}

// Indexes returns the indexes of the streams that match.
func Indexes(streams []Stream, matches func(*Stream) bool) (found []int) {
	for i := range streams {
		if matches(&streams[i]) {
			found = append(found, i)
		}
	}
	return found
}

// IsWrittenBy reports whether a producer writes the stream itself, and not through a forwarding group.
func (s *Stream) IsWrittenBy(producer int) bool {
	return s.ProducerIndex == producer && s.ForwardingGroupIndex == NoIndex
}
