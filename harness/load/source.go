package load

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A scheduledRecord is a record that the scenario schedules for a producer instance.
type scheduledRecord struct {
	sequence  uint64
	dueAt     time.Duration // when the record is due to be sent, measured from the start of the scenario
	key       []byte        // the record's key, or nil if it has none
	sizeBytes int           // serialized size of the record, in bytes
}

// A recordSchedule generates the send times, keys and sizes of one producer instance's records. It
// draws the same random numbers in the same order as the simulator, so with the same seed both
// generate the same records.
type recordSchedule struct {
	scenarioDuration time.Duration
	arrivals         workload.ArrivalGenerator
	keySampler       *workload.KeySampler
	keyRNG           rng.Stream
	sizeSampler      workload.SizeSampler
	sizeRNG          rng.Stream
	nextSequence     uint64
	sessionIDs       []int32 // the key of each record, by sequence number; nil without sessions
}

// newRecordSchedule returns the record schedule of a producer instance. The key sampler may be
// shared between instances, and is nil for keyless records.
func newRecordSchedule(
	spec *scenario.Spec,
	producer, instance int,
	seed uint64,
	curve *workload.Curve,
	keys *workload.KeySampler,
) *recordSchedule {
	p := &spec.Producers[producer]
	name := simulatedProducerName(spec, producer, instance)
	return &recordSchedule{
		scenarioDuration: spec.Duration,
		arrivals: workload.NewArrivalGenerator(curve, p.Arrivals, instance, p.Instances,
			rng.New(seed, name, "arrivals")),
		keySampler: keys, keyRNG: rng.New(seed, name, "keys"),
		sizeSampler: workload.NewSizeSampler(p.RecordSize), sizeRNG: rng.New(seed, name, "sizes"),
	}
}

func newRecordSchedules(spec *scenario.Spec, producer int, seed uint64) []*recordSchedule {
	all := newSchedulesWithoutSessions(spec, producer, seed)
	for i, ids := range SessionIDs(spec, producer, seed) {
		all[i].sessionIDs = ids
	}
	return all
}

// newSchedulesWithoutSessions is like newRecordSchedules, but does not assign session IDs, which
// depend on the send times of all instances.
func newSchedulesWithoutSessions(spec *scenario.Spec, producer int, seed uint64) []*recordSchedule {
	p := &spec.Producers[producer]
	curve := workload.NewCurve(p.Rate, spec.Duration)
	var keys *workload.KeySampler
	if p.Keys.Count > 0 && p.Sessions == nil {
		keys = workload.NewKeySampler(p.Keys)
	}
	all := make([]*recordSchedule, p.Instances)
	for i := range all {
		all[i] = newRecordSchedule(spec, producer, i, seed, curve, keys)
	}
	return all
}

// next returns the next scheduled record, or false if there are no more.
func (s *recordSchedule) next() (scheduledRecord, bool) {
	at := s.arrivals.Next()
	if at == sim.Never || time.Duration(at) >= s.scenarioDuration {
		return scheduledRecord{}, false
	}
	o := scheduledRecord{sequence: s.nextSequence, dueAt: time.Duration(at)}
	s.nextSequence++
	if s.sessionIDs != nil {
		o.key = strconv.AppendInt(nil, int64(s.sessionIDs[o.sequence]), 10)
	} else if s.keySampler != nil {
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
	for _, s := range newSchedulesWithoutSessions(spec, producer, seed) {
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

// SessionIDs returns the session ID of each record of a producer, indexed like ScheduledSendTimes.
// It returns nil if the producer has no sessions.
func SessionIDs(spec *scenario.Spec, producer int, seed uint64) [][]int32 {
	if spec.Producers[producer].Sessions == nil {
		return nil
	}
	type record struct {
		dueAt    time.Duration
		instance int
	}
	var records []record
	for instance, times := range ScheduledSendTimes(spec, producer, seed) {
		for _, at := range times {
			records = append(records, record{at, instance})
		}
	}
	slices.SortStableFunc(records, func(a, b record) int { return cmp.Compare(a.dueAt, b.dueAt) })
	generator := aggregation.NewGenerator(spec, producer, seed)
	ids := make([][]int32, spec.Producers[producer].Instances)
	for _, r := range records {
		ids[r.instance] = append(ids[r.instance], generator.Next(sim.Time(r.dueAt)).Key)
	}
	return ids
}

// CompactedKeys returns the key of each record of a producer, indexed like ScheduledSendTimes. It
// returns nil unless the producer's topic is compacted.
func CompactedKeys(spec *scenario.Spec, producer int, seed uint64) (all [][]string) {
	if !spec.Topics[spec.Producers[producer].Topic].Config.IsCompacted() {
		return nil
	}
	for _, s := range newRecordSchedules(spec, producer, seed) {
		var keys []string
		for o, more := s.next(); more; o, more = s.next() {
			keys = append(keys, string(o.key))
		}
		all = append(all, keys)
	}
	return all
}
