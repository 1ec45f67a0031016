package load

import (
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A scheduledRecord is a record that the scenario schedules for a producer instance.
type scheduledRecord struct {
	sequence  uint64
	dueAt     time.Duration // time since the start of the scenario
	key       []byte        // nil if the record has no key
	sizeBytes int           // serialized size in bytes
}

// A recordSource generates the scheduled records of one producer instance. It draws the same random
// numbers in the same order as the simulator, so with the same seed both generate the same records.
type recordSource struct {
	scenarioDuration time.Duration
	arrivals         workload.Arrivals
	keySampler       *workload.KeySampler
	keyRNG           rng.Stream
	sizeSampler      workload.SizeSampler
	sizeRNG          rng.Stream
	nextSequence     uint64
}

// newRecordSource returns the record source of a producer instance. keys may be shared between
// instances, and is nil for keyless records.
func newRecordSource(spec *scenario.Spec, producer, instance int, seed uint64, curve *workload.Curve, keys *workload.KeySampler) *recordSource {
	p := &spec.Producers[producer]
	name := simulatedProducerName(spec, producer, instance)
	return &recordSource{
		scenarioDuration: spec.Duration,
		arrivals:         workload.NewArrivals(curve, p.Arrivals, instance, p.Instances, rng.New(seed, name, "arrivals")),
		keySampler:       keys, keyRNG: rng.New(seed, name, "keys"),
		sizeSampler: workload.NewSizeSampler(p.RecordSize), sizeRNG: rng.New(seed, name, "sizes"),
	}
}

// newRecordSources returns a record source for each instance of a producer.
func newRecordSources(spec *scenario.Spec, producer int, seed uint64) []*recordSource {
	p := &spec.Producers[producer]
	curve := workload.NewCurve(p.Rate, spec.Duration)
	var keys *workload.KeySampler
	if p.Keys.Count > 0 {
		keys = workload.NewKeySampler(p.Keys)
	}
	all := make([]*recordSource, p.Instances)
	for i := range all {
		all[i] = newRecordSource(spec, producer, i, seed, curve, keys)
	}
	return all
}

// next returns the next scheduled record, or false if there are no more.
func (s *recordSource) next() (scheduledRecord, bool) {
	at := s.arrivals.Next()
	if at == sim.Never || time.Duration(at) >= s.scenarioDuration {
		return scheduledRecord{}, false
	}
	o := scheduledRecord{sequence: s.nextSequence, dueAt: time.Duration(at)}
	s.nextSequence++
	if s.keySampler != nil {
		o.key = strconv.AppendInt(nil, int64(s.keySampler.Next(&s.keyRNG)), 10)
	}
	o.sizeBytes = int(s.sizeSampler.Next(&s.sizeRNG))
	return o, true
}

// ScheduledSendTimes returns when each record of a producer is due, measured from the start of the
// scenario and indexed by producer instance and sequence number. It includes records that were due
// while the process was down. The lists are empty if records are triggered by an acknowledgement or
// a service call, because those times are known only from the journal.
func ScheduledSendTimes(spec *scenario.Spec, producer int, seed uint64) [][]time.Duration {
	all := make([][]time.Duration, 0, spec.Producers[producer].Instances)
	for _, s := range newRecordSources(spec, producer, seed) {
		var at []time.Duration
		if !spec.Producers[producer].Arrivals.IsOpenLoop() {
			all = append(all, at)
			continue
		}
		for o, more := s.next(); more; o, more = s.next() {
			at = append(at, o.dueAt)
		}
		all = append(all, at)
	}
	return all
}
