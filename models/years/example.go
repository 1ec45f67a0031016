package years

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// calm is how long clients write and read before the example's first fault, and level how long after its last.
	calm, level = 20 * time.Second, 30 * time.Second
	// longestShown is how long the example takes at most from one fault or return to the next.
	longestShown = 2 * time.Minute
	// mostShown is about how many events the truth model spends on it, a second or two of a processor, and leastShown
	// the part of the load that is worth it.
	mostShown, leastShown = 2e6, 0.001
)

// example is an incident as the truth model can play it: the scenario's own cluster and clients, with the load of
// that hour. note says in what it differs from the incident. It is nil where the model cannot, or takes too long.
func (s *setup) example(x *incident) (spec *scenario.Spec, note string) {
	own := *s.spec
	var cut string
	own.Faults, own.Duration, cut = shown(x.faults)
	own.Warmup, own.Objectives = calm/2, nil
	if len(own.UnsupportedBy(scenario.BatchPlane)) > 0 {
		return nil, ""
	}
	own.Producers = slices.Clone(own.Producers)
	for i := range own.Producers {
		rate := workload.NewCurve(own.Producers[i].Rate, s.period).Rate(sim.Time((x.faults[0].At - before) % s.period))
		own.Producers[i].Rate = scenario.Curve{Shape: scenario.ConstantRate, Peak: rate, Weekend: 1}
	}
	notes := []string{cut}
	if share := affordable(&own); share == 0 {
		return nil, ""
	} else if share < 1 {
		own.Producers = withLoad(own.Producers, share)
		notes = append(notes, "with "+result.Percent(result.Round(share, 1))+" of the load")
	}
	return &own, strings.Join(slices.DeleteFunc(notes, func(n string) bool { return n == "" }), ", ")
}

// affordable is the part of the load with which a scenario takes no more than mostShown; 0: none is small enough.
func affordable(spec *scenario.Spec) float64 {
	less, share := *spec, 1.0
	for ; share > leastShown; share /= 2 {
		less.Producers = withLoad(spec.Producers, share)
		if batch.EstimateEvents(&less) < mostShown {
			return share
		}
	}
	return 0
}

// withLoad are producers that write that part of their records.
func withLoad(producers []scenario.Producer, share float64) []scenario.Producer {
	less := slices.Clone(producers)
	for i := range less {
		less[i].Rate.Peak *= unit.Rate(share)
	}
	return less
}

// shown are faults that follow each other as before, and none of them for longer than people look at. cut says how long
// they really take, where that is longer.
func shown(faults []scenario.Fault) (short []scenario.Fault, ends time.Duration, cut string) {
	var instants []time.Duration
	for i := range faults {
		instants = append(instants, faults[i].At, faults[i].At+faults[i].Duration)
	}
	slices.Sort(instants)
	instants = slices.Compact(instants)
	at := make([]time.Duration, len(instants))
	at[0] = calm
	for i := 1; i < len(at); i++ {
		at[i] = at[i-1] + min(longestShown, instants[i]-instants[i-1])
	}
	when := func(t time.Duration) time.Duration { return at[slices.Index(instants, t)] }
	for _, f := range faults {
		f.At, f.Duration = when(f.At), when(f.At+f.Duration)-when(f.At)
		short = append(short, f)
	}
	last := len(at) - 1
	if took, takes := instants[last]-instants[0], at[last]-calm; takes < took {
		if took > time.Hour {
			took = took.Round(time.Hour / 10)
		}
		cut = fmt.Sprintf("for %s, here for %s", result.Quantity(took.Round(time.Second).Seconds(), "s"), result.Quantity(takes.Seconds(), "s"))
	}
	return short, at[last] + level, cut
}
