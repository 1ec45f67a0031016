package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A stream is the flow of records from one producer to one topic.
type stream struct {
	producer, topic int
	client          int             // index into plan.producers; noIndex for a forwarded stream
	forwarder       int             // index of the group that forwards the stream, or noIndex
	source          int             // index of the stream that this one replaces or forwards, else its own index
	curve           *workload.Curve // the producer's total record rate
	fraction        float64         // share of the producer's records that go to this topic
	partitionShares []float64       // nil if records are spread evenly
	partitions      int
	config          *scenario.ProducerConfig // settings of the clients that write the stream
	recordBytes     unit.Bytes               // mean size on the wire, after compression
	dropSpans       []span                   // periods of this replication in which the producer drops records
	isRerouted      bool                     // the stream carries records only during activeSpans
	activeSpans     []span                   // used only if isRerouted is set
	integralCache   [2]cachedIntegral        // the two most recent integrals of curve
	nextCacheSlot   int                      // index of the older entry of integralCache
}

// A cachedIntegral is the cumulative number of records of a rate curve at one time.
type cachedIntegral struct {
	at      sim.Time
	records float64
}

// newStream returns a stream that spreads a producer's records over a topic's partitions, by key or
// evenly.
func (p *plan) newStream(producer, topic int, fraction float64, curve *workload.Curve) stream {
	from := &p.spec.Producers[producer]
	s := stream{
		producer: producer, forwarder: noIndex, topic: topic, curve: curve, fraction: fraction, partitions: p.spec.Topics[topic].Partitions,
		recordBytes: compressedSize(from, &from.Config), config: &from.Config,
	}
	if from.Keys.Count > 0 {
		s.partitionShares = p.keyShares.SharesFor(from.Keys, s.partitions)
	}
	return s
}

// compressedSize returns the mean size of a producer's records after compression with the given
// client settings.
func compressedSize(p *scenario.Producer, c *scenario.ProducerConfig) unit.Bytes {
	return max(1, unit.Bytes(float64(p.RecordSize.Mean)*c.CompressionRatio))
}

// records returns the number of records that the stream delivers to its topic between two times.
func (s *stream) records(from, to sim.Time) float64 {
	n := s.offered(from, to)
	for _, h := range s.dropSpans {
		if a, b := max(from, h.from), min(to, h.to); a < b {
			n -= s.offered(a, b)
		}
	}
	return s.fraction * n
}

// offered returns the number of records that the producer offers to all of its topics between two
// times, counting only periods in which the stream is active.
func (s *stream) offered(from, to sim.Time) float64 {
	if !s.isRerouted {
		return s.cumulativeRecords(to) - s.cumulativeRecords(from)
	}
	n := 0.0
	for _, w := range s.activeSpans {
		if a, b := max(from, w.from), min(to, w.to); a < b {
			n += s.curve.Integral(b) - s.curve.Integral(a)
		}
	}
	return n
}

// cumulativeRecords returns the integral of the stream's curve up to the given time. Results are
// cached, because callers use each time as the end of one interval and as the start of the next.
func (s *stream) cumulativeRecords(at sim.Time) float64 {
	for i := range s.integralCache {
		if s.integralCache[i].at == at {
			return s.integralCache[i].records
		}
	}
	n := s.curve.Integral(at)
	s.integralCache[s.nextCacheSlot] = cachedIntegral{at, n}
	s.nextCacheSlot = 1 - s.nextCacheSlot
	return n
}

// rate returns the stream's records per second at the given time.
func (s *stream) rate(at sim.Time) float64 {
	if s.isRerouted && !slices.ContainsFunc(s.activeSpans, func(w span) bool { return w.from <= at && at < w.to }) {
		return 0
	}
	return s.fraction * float64(s.curve.Rate(at))
}

// peakRate returns an upper bound on the stream's records per second between two times.
func (s *stream) peakRate(from, to sim.Time) float64 {
	if !s.isRerouted {
		return s.fraction * float64(s.curve.MaxRate(from, to))
	}
	most := 0.0
	for _, w := range s.activeSpans {
		most = max(most, float64(s.curve.MaxRate(max(from, w.from), min(to, w.to))))
	}
	return s.fraction * most
}

// partitionShare returns the fraction of the stream that goes to a partition.
func (s *stream) partitionShare(partition int) float64 {
	if s.partitionShares == nil {
		return 1 / float64(s.partitions)
	}
	return s.partitionShares[partition]
}
