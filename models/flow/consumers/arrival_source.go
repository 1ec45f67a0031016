package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An arrivalSource draws the arrivals of one record stream.
type arrivalSource struct {
	stream           *consumedStream
	random           *rng.Stream
	firstPartition   int32 // index of the topic's first partition in the group
	isEvenlySpaced   bool
	isRoundRobin     bool
	chunkSize        float64       // records that drawRecords delivers at once; 1, or a divisor of runLength
	recordsUntilNext float64       // expected number of records until the next chunk arrives
	runLength        float64       // records that an instance sends to one partition in a row
	waitAfterRun     time.Duration // backlog that one run leaves at an idle member
	instances        []stickyRun

	cumulativeShares []float64 // of an uneven stream's partitions, without the last
	sharesUpdatedAt  sim.Time
}

// A stickyRun is the partition that a producer instance currently writes to.
type stickyRun struct {
	partition        int32
	remainingRecords float64
}

// newArrivalSources returns a source for each of a group's streams.
func newArrivalSources(g *group, random *rng.Stream) []arrivalSource {
	sources := make([]arrivalSource, len(g.streams))
	for k := range sources {
		sources[k] = newArrivalSource(g, &g.streams[k], random)
	}
	return sources
}

func newArrivalSource(g *group, s *consumedStream, random *rng.Stream) arrivalSource {
	p := &g.producerSpecs[s.ProducerIndex]
	first := slices.IndexFunc(g.partitions, func(x groupPartition) bool { return x.topicIndex == s.groupTopicIndex })
	source := arrivalSource{
		stream: s, random: random, firstPartition: int32(first),
		isEvenlySpaced: p.Arrivals == scenario.EvenlySpacedArrivals, chunkSize: 1,
		recordsUntilNext: random.Float64(), runLength: 1, instances: make([]stickyRun, 1),
	}
	instances := max(1, p.Instances)
	if p.Keys.Count > 0 || s.ForwardingGroupIndex != setup.NoIndex {
		return source
	}
	rate := s.TypicalRate / float64(instances)
	keyless := clientrules.ProducerOf(p.Client).Keyless
	source.isRoundRobin = keyless == clientrules.RoundRobin
	source.runLength = producer.StickyRunAtRate(p.Client, s.Config, s.MeanRecordBytes, rate)
	hasSingleRecordBatches := keyless == clientrules.StickyByBatch && rate*s.Config.Linger.Seconds() < 1
	if hasSingleRecordBatches || keyless == clientrules.StickyByBytes { // franz-go counts bytes before compression.
		source.runLength = producer.RecordsPerStickyPartition(p.Client, s.Config, p.RecordSize.Mean)
	}
	source.instances = make([]stickyRun, instances)
	if instances > maxStickyInstances {
		return source
	}
	job := g.secondsPerRecord(&member{slowdownFactor: 1})
	wait := max(0, source.runLength*(job-1/rate))
	// Random arrivals also queue at a member that only just keeps up. The mean wait is that of an M/D/1 queue
	// (Pollaczek-Khinchine formula), but a run of n records deviates from its mean rate by only √n records.
	if load := rate * job; load < 1 && !source.isEvenlySpaced {
		wait = job * min(load/(2*(1-load)), math.Sqrt(source.runLength))
	}
	if wait > 0 {
		source.waitAfterRun = timespan.Scale(time.Second, min(wait, time.Hour.Seconds()))
	}
	return source
}

// useChunksOfUpTo makes drawRecords divide each run into equal chunks, if they hold several records.
func (s *arrivalSource) useChunksOfUpTo(records float64) {
	if size := s.runLength / math.Ceil(s.runLength/records); size >= 2 {
		s.chunkSize = size
	}
}

// drawRecords draws the chunks of a step, given the expected number of its records.
func (s *arrivalSource) drawRecords(g *group, step timespan.Span, expected float64, deliver func(backlog.Range)) {
	for s.recordsUntilNext < expected {
		at := step.From.Add(timespan.Scale(step.To.Sub(step.From), s.recordsUntilNext/expected))
		run := s.currentRun(g, s.random.IntN(len(s.instances)))
		run.remainingRecords -= s.chunkSize
		if run.remainingRecords > 0 && run.remainingRecords < 1 { // Keep the mean length of a run.
			run.remainingRecords = math.Floor(run.remainingRecords + s.random.Float64())
		}
		deliver(backlog.Range{Count: s.chunkSize, From: at, To: at, Partition: run.partition})
		switch {
		case s.isEvenlySpaced:
			s.recordsUntilNext += s.chunkSize
		case s.chunkSize > 1: // A sum of exponential gaps is gamma distributed.
			s.recordsUntilNext += s.random.Gamma(s.chunkSize)
		default:
			s.recordsUntilNext += s.random.Exp()
		}
	}
	s.recordsUntilNext -= expected
}

// currentRun returns the run of a producer instance, and starts a new one if the last has ended.
func (s *arrivalSource) currentRun(g *group, instance int) *stickyRun {
	run := &s.instances[instance]
	if run.remainingRecords > backlog.Epsilon {
		return run
	}
	count := g.growth.createdPartitionCountOf(s.stream)
	var number int
	switch {
	case s.isRoundRobin:
		number = int(max(0, run.partition-s.firstPartition)+1) % count
	case s.stream.isEven():
		number = int(s.random.Float64() * float64(count))
	default:
		s.updateShares(g.now, count)
		number, _ = slices.BinarySearch(s.cumulativeShares, s.random.Float64())
	}
	*run = stickyRun{s.firstPartition + int32(number), s.runLength}
	return run
}

// updateShares computes cumulativeShares, at most once per step.
func (s *arrivalSource) updateShares(now sim.Time, partitionCount int) {
	if s.sharesUpdatedAt == now && len(s.cumulativeShares) == partitionCount-1 {
		return
	}
	s.sharesUpdatedAt = now
	s.cumulativeShares = s.cumulativeShares[:0]
	sum := 0.0
	for number := range partitionCount - 1 {
		sum += s.stream.currentFractionOfPartition(number)
		s.cumulativeShares = append(s.cumulativeShares, sum)
	}
}
