package options

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// findShortfall returns a clause if an option that meets its objectives cannot replace today's file: it had an easier
// test, or it falls short in a way that no objective covers. Apart from less traffic, `kafkasim check` fails these too.
func (t *Table) findShortfall(r *Row) []string {
	if t.today == nil || r.Spec == nil || r.Spec == t.today || len(r.results) == 0 {
		return nil
	}

	clause := t.findLostSurvival(r)
	if len(r.MoreRuns) == 0 { // Otherwise each cluster has only a part of the workload.
		if len(r.overloads) > 0 { // A run may be too short to reach these limits.
			clause = "exceeds a limit: " + r.overloads[0]
		}
		clause = cmp.Or(findEasierTest(t.today, r.Spec), clause)
	}
	if clause == "" {
		return nil
	}
	return []string{clause}
}

func findEasierTest(before, after *scenario.Spec) string {
	const minShare = 0.95 // Two files may round the same rates differently.
	rateOf := func(spec *scenario.Spec) float64 {
		return lists.Sum(spec.Producers, func(p scenario.Producer) float64 { return p.Rate.MeanRate(0, spec.Duration) })
	}
	if share := rateOf(after) / rateOf(before); share < minShare {
		return "has only " + format.WholePercent(share) + " of today's traffic"
	}

	for i := range before.Faults {
		kind := before.Faults[i].Kind
		if !slices.ContainsFunc(after.Faults, func(f scenario.Fault) bool { return f.Kind == kind }) {
			return "lacks today's " + kind.String() + " fault"
		}
	}
	return ""
}

func (t *Table) findLostSurvival(r *Row) string {
	switch was, is := t.todaysCapacity, r.capacity; {
	case was == nil || is == nil:
	case was.Broker == planpage.Survives && is.Broker != planpage.Survives:
		return "no longer survives a lost broker at the peak"
	case was.Zone == planpage.Survives && is.Zone != planpage.Survives && is.Zone != planpage.UnknownSurvival:
		return "no longer survives a lost zone at the peak"
	}
	return ""
}
