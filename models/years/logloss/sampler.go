package logloss

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A sampler draws sequences that begin and end with all replicas in sync.
type sampler struct {
	partition *Partition
	failures  []Failure
	downtimes []func(quantile float64) float64 // by failure
	perYear   float64                          // of all failures
	// preferences has the relative chance of drawing each failure, by the number of replicas that are at risk then.
	preferences [][]float64
	random      rng.Stream

	// The current sequence.
	steps       []step
	length      int // including forgotten failures
	outages     []Outage
	atRiskUntil []time.Duration // by replica
	cumulative  []float64       // a buffer of chooseFailure
}

// A step is a failure of a sequence, as indexes into sampler.preferences.
type step struct{ atRisk, failure int }

func newSampler(p *Partition, all []Failure, seed uint64) *sampler {
	s := &sampler{
		partition:   p,
		failures:    all,
		random:      rng.New(seed, "partition", "failures"),
		atRiskUntil: make([]time.Duration, p.Replicas),
		cumulative:  make([]float64, len(all)),
	}
	for range p.Replicas + 1 {
		s.preferences = append(s.preferences, slices.Repeat([]float64{1 / float64(len(all))}, len(all)))
	}

	for i := range all {
		f := &all[i]
		s.perYear += f.perYear
		s.downtimes = append(s.downtimes, failures.DowntimeQuantile(&f.process.Duration))
	}
	return s
}

// kindOf returns the fault of the n-th replica that a failure hits.
func (f *Failure) kindOf(n int) scenario.FaultKind {
	if n < f.emptied {
		return scenario.DiskLoss
	}
	return f.kind
}

// addSequence draws one failure after another. After each, it counts the outcome with the chance that none follows.
func (s *sampler) addSequence(r *round) {
	s.steps = s.steps[:0]
	s.outages = s.outages[:0]
	clear(s.atRiskUntil)
	s.length = 0
	defer r.endSequence()

	weight := 1.0
	now := time.Duration(0)
	var outcome Outcome
	var causes []step // those up to the last one that raised the loss
	for {
		r.failures++
		r.weightedFailures += weight
		weight *= s.addFailure(now)
		before := outcome
		outcome = s.follow()
		if outcome.WipedShare > before.WipedShare || outcome.TailSeconds > before.TailSeconds {
			causes = s.steps
		}

		chanceOfNext := -math.Expm1(-s.expectedFailuresAfter(now))
		if s.length == maxFailuresPerSequence || now > maxSequenceTime {
			chanceOfNext = 0
		}
		r.add(s, causes, outcome, weight*(1-chanceOfNext))

		// One failure per replica suffices for any loss, so longer sequences are drawn less often.
		forced := 1.0
		if s.length >= s.partition.Replicas || outcome.WipedShare > 0 {
			forced = math.Sqrt(chanceOfNext)
		}
		if !s.random.Bernoulli(forced) {
			return
		}
		weight *= chanceOfNext / forced
		now += scale(scenario.Year, -math.Log1p(-chanceOfNext*s.random.Float64())/s.perYear)

		if len(s.steps) >= maxFollowedFailures {
			ongoing := s.withoutFailuresBefore(now)
			open := ongoing.follow()
			r.add(s, causes, outcome.beyond(open), weight)
			*s = ongoing
			outcome = open
			causes = s.steps
		}
	}
}

// expectedFailuresAfter returns the mean number of further failures until all replicas are in sync.
func (s *sampler) expectedFailuresAfter(now time.Duration) float64 {
	return s.perYear * float64(max(0, slices.Max(s.atRiskUntil)-now)) / float64(scenario.Year)
}

// withoutFailuresBefore returns the sampler without the failures that are over at a time.
func (s *sampler) withoutFailuresBefore(now time.Duration) sampler {
	ongoing := *s
	ongoing.steps = nil
	ongoing.outages = nil
	isOngoing := func(o Outage) bool { return now < o.At+s.partition.timeAtRisk(o.Kind, o.Downtime) }

	rest := s.outages
	for _, x := range s.steps {
		own := rest[:s.failures[x.failure].hit]
		rest = rest[len(own):]
		if slices.ContainsFunc(own, isOngoing) {
			ongoing.steps = append(ongoing.steps, x)
			ongoing.outages = append(ongoing.outages, own...)
		}
	}
	return ongoing
}

// follow returns the outcome of the sequence. Nothing is lost if some replica has stayed in sync throughout.
func (s *sampler) follow() Outcome {
	if slices.Contains(s.atRiskUntil, 0) &&
		!slices.ContainsFunc(s.outages, func(o Outage) bool { return o.PriorCut > 0 }) {
		return Outcome{}
	}
	return s.partition.Follow(s.outages)
}

// addFailure adds a random failure to the sequence, and returns its likelihood ratio.
func (s *sampler) addFailure(now time.Duration) float64 {
	var atRisk kafka.ReplicaSet
	for i, until := range s.atRiskUntil {
		if now < until {
			atRisk = atRisk.With(kafka.ReplicaIndex(i))
		}
	}
	i, ratio := s.chooseFailure(atRisk, now)
	f := &s.failures[i]
	s.steps = append(s.steps, step{atRisk.Len(), i})
	s.length++

	quantile := s.random.Float64InOpenInterval()
	if max(s.length, atRisk.Len()+f.hit) < s.partition.Replicas && f.process.PriorCut == 0 &&
		f.process.Duration.Distribution != scenario.FixedDistribution {
		ratio *= 2 * quantile // A loss needs a further failure, which long downtimes make more likely.
		quantile = 1 - float64(quantile*quantile)
	}
	downtime := scale(1, s.downtimes[i](quantile))

	candidates := f.candidates
	earliest := s.random.IntN(f.hit)
	for n := range f.hit {
		o := Outage{
			Fault: f.fault, Replica: s.chooseReplica(candidates), Kind: f.kindOf(n),
			At: now + f.process.PriorCut, Downtime: downtime, PriorCut: f.process.PriorCut,
		}
		if n != earliest {
			o.At += s.random.UniformDuration(0, f.process.Together.Within)
		}
		candidates = candidates.Without(o.Replica)
		s.outages = append(s.outages, o)
		s.atRiskUntil[o.Replica] = max(s.atRiskUntil[o.Replica], o.At+s.partition.timeAtRisk(o.Kind, downtime))
	}
	return ratio
}

func (s *sampler) chooseReplica(from kafka.ReplicaSet) kafka.ReplicaIndex {
	for range s.random.IntN(from.Len()) {
		from = from.Without(from.First())
	}
	return from.First()
}

// chooseFailure returns the index of a random failure, and its likelihood ratio.
func (s *sampler) chooseFailure(atRisk kafka.ReplicaSet, now time.Duration) (index int, ratio float64) {
	const repeatFactor = 0.05 // for a failure that puts no further replica at risk
	// Mixing in the true rates limits the ratio, so that long sequences cannot get huge weights (Hesterberg,
	// Technometrics 37, 1995).
	trueShare := 0.05 + s.expectedFailuresAfter(now) + float64(max(0, 1+s.length-s.partition.Replicas))
	preferences := s.preferences[atRisk.Len()]
	perRate := trueShare / s.perYear
	chanceOf := func(i int) float64 {
		preference := preferences[i]
		if s.failures[i].candidates&^atRisk == 0 {
			preference = float64(preference * repeatFactor)
		}
		return preference + float64(perRate*s.failures[i].perYear)
	}

	total := 0.0
	for i := range s.failures {
		total += chanceOf(i)
		s.cumulative[i] = total
	}
	index, _ = slices.BinarySearch(s.cumulative, s.random.Float64()*total)
	return index, s.failures[index].perYear / s.perYear * total / chanceOf(index)
}

// adaptTo moves the preferences towards each failure's share of the losses of a round. Failures of one extent share
// their preference, and each keeps some, because the round may have missed its losses.
func (s *sampler) adaptTo(r *round) {
	const kept, uniform, learned = 0.3, 0.1, 0.6
	for atRisk, preferences := range s.preferences {
		shares := map[extent]float64{}
		rates := map[extent]float64{}
		total := 0.0
		for i := range s.failures {
			f := &s.failures[i]
			share := r.importanceOf(step{atRisk, i})
			shares[f.extent] += share
			rates[f.extent] += f.perYear
			total += share
		}
		if total == 0 {
			continue
		}

		for i := range s.failures {
			f := &s.failures[i]
			preferences[i] = float64(kept*preferences[i]) + uniform/float64(len(s.failures)) +
				learned*shares[f.extent]/total*f.perYear/rates[f.extent]
		}
	}
}
