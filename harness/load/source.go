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
	sequence uint64
	at       time.Duration // time since the start of the scenario
	key      []byte        // nil if the record has no key
	size     int           // serialized size in bytes
}

// A recordSource generates the scheduled records of one producer instance. It uses the same random
// streams in the same order as the simulator, so with the same seed both generate the same records.
type recordSource struct {
	duration     time.Duration
	arrivals     workload.Arrivals
	keys         *workload.KeySampler
	keyStream    rng.Stream
	sizes        workload.SizeSampler
	sizeStream   rng.Stream
	nextSequence uint64
}

// newRecordSource returns the record source of a producer instance. keys may be shared between
// instances, and is nil for keyless records.
func newRecordSource(spec *scenario.Spec, producer, instance int, seed uint64, curve *workload.Curve, keys *workload.KeySampler) *recordSource {
	p := &spec.Producers[producer]
	name := producerEntityName(spec, producer, instance)
	return &recordSource{
		duration: spec.Duration,
		arrivals: workload.NewArrivals(curve, p.Arrivals, instance, p.Instances, rng.New(seed, name, "arrivals")),
		keys:     keys, keyStream: rng.New(seed, name, "keys"),
		sizes: workload.NewSizeSampler(p.RecordSize), sizeStream: rng.New(seed, name, "sizes"),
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
	if at == sim.Never || time.Duration(at) >= s.duration {
		return scheduledRecord{}, false
	}
	o := scheduledRecord{sequence: s.nextSequence, at: time.Duration(at)}
	s.nextSequence++
	if s.keys != nil {
		o.key = strconv.AppendInt(nil, int64(s.keys.Next(&s.keyStream)), 10)
	}
	o.size = int(s.sizes.Next(&s.sizeStream))
	return o, true
}

// ScheduledTimes returns, for each instance of a producer, the ascending times since the start of
// the scenario at which its records are due, indexed by sequence number. It includes records that
// were due while the process was down. The lists are empty if records are triggered by an
// acknowledgement or a service call, because only the journal has those times.
func ScheduledTimes(spec *scenario.Spec, producer int, seed uint64) [][]time.Duration {
	all := make([][]time.Duration, 0, spec.Producers[producer].Instances)
	for _, s := range newRecordSources(spec, producer, seed) {
		var at []time.Duration
		if !spec.Producers[producer].Arrivals.IsOpenLoop() {
			all = append(all, at)
			continue
		}
		for o, more := s.next(); more; o, more = s.next() {
			at = append(at, o.at)
		}
		all = append(all, at)
	}
	return all
}
