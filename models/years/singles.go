package years

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// addSingles simulates each random fault by itself, at hours and for times that cover what it may be.
func (s *Study) addSingles(ctx context.Context) error {
	var rare []int // what takes all copies of a partition at once
	for i := range s.setup.spec.Faults {
		f := &s.setup.spec.Faults[i]
		if f.Process.Together.Copies {
			rare = append(rare, i)
			continue
		}
		s.kinds = append(s.kinds, s.setup.kindOf(i))
	}
	if s.Like != nil {
		for i := range s.kinds {
			s.kinds[i].examples, s.kinds[i].sure = s.Like.kinds[i].examples, s.Like.kinds[i].sure
		}
	} else if err := s.simulate(ctx, "one at a time", s.kinds, s.Incidents, false); err != nil {
		return err
	}
	s.singles = len(s.kinds)
	for _, i := range rare {
		k := s.setup.kindOf(i)
		err := s.refine(ctx, &k, func(n int) []incident {
			chosen := make([]incident, n)
			for e := range chosen {
				chosen[e] = s.setup.single(i, e, n)
			}
			return chosen
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// simulate gives examples to kinds that are one fault each. Fine ones buy prices of their own.
func (s *Study) simulate(ctx context.Context, what string, kinds []kind, examples int, fine bool) error {
	var all []incident
	for i := range kinds {
		for n := range examples {
			x := s.setup.single(kinds[i].of[0], n, examples)
			x.fine = fine && len(x.faults) == 1
			all = append(all, x)
		}
	}
	if err := s.price(ctx, what, all); err != nil {
		return err
	}
	for i := range kinds {
		k := &kinds[i]
		k.examples, all = all[:examples:examples], all[examples:]
		k.sure = s.setup.confirmed() && !slices.ContainsFunc(k.examples, func(x incident) bool { return !x.spared })
	}
	return nil
}

// Finely is how many times as many incidents are simulated of a kind that decides what is not known.
const Finely = 2

// sharpen simulates the single faults that decide what is not known again, finely.
func (s *Study) sharpen(ctx context.Context) error {
	if s.Like != nil {
		return nil
	}
	for i := range s.singles {
		if !s.weighs(&s.kinds[i], vague) {
			continue
		}
		if err := s.simulate(ctx, s.kinds[i].what, s.kinds[i:i+1], Finely*s.Incidents, true); err != nil {
			return err
		}
	}
	return nil
}

// kindOf is a random fault by itself.
func (s *setup) kindOf(fault int) kind {
	f := &s.spec.Faults[fault]
	return kind{what: s.words(f), often: s.perRun(f), human: f.Process.Human, of: []int{fault}}
}

// words say what fails.
func (s *setup) words(f *scenario.Fault) string {
	if f.Process.Cause != "" {
		return f.Process.Cause
	}
	plain := *f
	plain.Duration = 0
	if each := f.Process.Each; (each == "rack" || each == "cluster") && f.Kind != scenario.RackLoss { // it takes many brokers
		return strings.ReplaceAll(f.Kind.String(), "_", " ") + " in a " + each
	}
	return strings.TrimSuffix(impact.Words([]scenario.Fault{plain}), " for 0s")
}

// perRun is how often a random fault comes in a run.
func (s *setup) perRun(f *scenario.Fault) float64 {
	if f.Process.Law == scenario.TracedFaults {
		return float64(len(f.Process.Failures))
	}
	return s.spec.FailuresPerYear(f) * float64(s.spec.Duration) / float64(scenario.Year)
}

// single is the n-th of some examples of a random fault: its hours are spread evenly over the period, and its
// times away are the means of each third of their law.
func (s *setup) single(fault, n, of int) incident {
	draws := rng.New(s.spec.Seed, fmt.Sprintf("year/fault %d/%d", fault, n), "incident")
	hour := (float64(n) + draws.Float64()) / float64(of)
	at := before + time.Duration(hour*float64(s.period))
	return incident{faults: s.failure(fault, at, n, &draws), number: n}
}

// failure is one failure of a random fault, at a time.
func (s *setup) failure(fault int, at time.Duration, n int, draws *rng.Stream) []scenario.Fault {
	f := &s.spec.Faults[fault]
	var faults []scenario.Fault
	if p := f.Process; p.Law == scenario.TracedFaults {
		if len(p.Failures) == 0 {
			return nil
		}
		one := *f
		one.Process, one.Drawn, one.Duration, one.Target = nil, true, away(&p.Duration, n), p.Failures[n%len(p.Failures)].Target
		faults = []scenario.Fault{one}
	} else {
		units := s.units[fault]
		if len(units) == 0 {
			return nil
		}
		faults = failures.Hits(s.spec, f, units[draws.IntN(len(units))], away(&p.Duration, n), draws)
	}
	for i := range faults {
		faults[i].At = at + faults[i].At.Round(apart)
	}
	return faults
}

// apart is in which steps failures of one event follow each other: with each its own, there would be a
// price for each.
const apart = 30 * time.Second

// parts is how many times away stand for all: as many prices at most are bought for their sake.
const parts = 3

// away is a time away: of equal parts of its law the mean of one, in turn.
func away(d *scenario.RandomDuration, n int) time.Duration {
	const steps = 20
	sum, quantile := 0.0, quantiles(d)
	for i := range steps {
		sum += quantile((float64(n%parts) + (float64(i)+0.5)/steps) / parts)
	}
	return max(1, time.Duration(sum/steps).Round(time.Second))
}

// quantiles are those of a time away, in nanoseconds.
func quantiles(d *scenario.RandomDuration) func(p float64) float64 {
	switch d.Distribution {
	case scenario.ExponentialTime:
		return func(p float64) float64 { return -math.Log1p(-p) * float64(d.Mean) }
	case scenario.LognormalTime:
		sigma := math.Log(float64(d.P99)/float64(d.Median)) / rng.Z99
		return func(p float64) float64 { return float64(d.Median) * math.Exp(sigma*math.Sqrt2*math.Erfinv(2*p-1)) }
	case scenario.FixedTime:
	}
	return func(float64) float64 { return float64(d.Mean) }
}
