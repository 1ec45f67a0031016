package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A stream is what one producer writes to one topic.
type stream struct {
	producer, topic int
	writer          int             // its clients for the topic's cluster; nobody: it is a copy
	router          int             // the group that copies it there; nobody: it is none
	home            int             // the stream whose place it takes or that it is a copy of, else its own
	curve           *workload.Curve // of the producer
	part            float64         // of the producer's records that go to this topic
	shares          []float64       // of them by partition; nil: alike
	partitions      int
	config          *scenario.ProducerConfig // of the clients that write it
	size            unit.Bytes               // of a record on the wire, compressed as its producer does
	holes           []span                   // of this replication, in which the writer drops what it is offered
	moves           bool                     // its records do not always go this way, but
	when            []span                   // then
	sums            [2]sum                   // of its curve, the last that were asked for
	older           int                      // of them
}

// A sum is how many records a curve has brought until a time.
type sum struct {
	at      sim.Time
	records float64
}

// newStream shares a producer's records over a topic's partitions: by its keys, or alike.
func (p *plan) newStream(producer, topic int, part float64, curve *workload.Curve) stream {
	from := &p.spec.Producers[producer]
	s := stream{
		producer: producer, router: nobody, topic: topic, curve: curve, part: part, partitions: p.spec.Topics[topic].Partitions,
		size: compressedSize(from, &from.Config), config: &from.Config,
	}
	if from.Keys.Count > 0 {
		s.shares = p.keyed.Of(from.Keys, s.partitions)
	}
	return s
}

// compressedSize is the mean size of a producer's records after a client with this configuration
// has compressed them.
func compressedSize(p *scenario.Producer, c *scenario.ProducerConfig) unit.Bytes {
	return max(1, unit.Bytes(float64(p.RecordSize.Mean)*c.CompressionRatio))
}

// records is how many records the stream brings from one time to another.
func (s *stream) records(from, to sim.Time) float64 {
	n := s.offered(from, to)
	for _, h := range s.holes {
		if a, b := max(from, h.from), min(to, h.to); a < b {
			n -= s.offered(a, b)
		}
	}
	return s.part * n
}

// offered is what its producer offers from one time to another, of all its topics, while the
// stream's records go this way.
func (s *stream) offered(from, to sim.Time) float64 {
	if !s.moves {
		return s.until(to) - s.until(from)
	}
	n := 0.0
	for _, w := range s.when {
		if a, b := max(from, w.from), min(to, w.to); a < b {
			n += s.curve.Integral(b) - s.curve.Integral(a)
		}
	}
	return n
}

// until is how many its curve brings from the start on. Who goes through a day asks for each time as
// the end of one interval and as the beginning of the next.
func (s *stream) until(at sim.Time) float64 {
	for i := range s.sums {
		if s.sums[i].at == at {
			return s.sums[i].records
		}
	}
	n := s.curve.Integral(at)
	s.sums[s.older] = sum{at, n}
	s.older = 1 - s.older
	return n
}

// rate is how many it brings a second.
func (s *stream) rate(at sim.Time) float64 {
	if s.moves && !slices.ContainsFunc(s.when, func(w span) bool { return w.from <= at && at < w.to }) {
		return 0
	}
	return s.part * float64(s.curve.Rate(at))
}

// highest is a rate that it does not exceed between two times.
func (s *stream) highest(from, to sim.Time) float64 {
	if !s.moves {
		return s.part * float64(s.curve.MaxRate(from, to))
	}
	most := 0.0
	for _, w := range s.when {
		most = max(most, float64(s.curve.MaxRate(max(from, w.from), min(to, w.to))))
	}
	return s.part * most
}

// share is the part of the stream that goes to a partition.
func (s *stream) share(partition int) float64 {
	if s.shares == nil {
		return 1 / float64(s.partitions)
	}
	return s.shares[partition]
}
