package fixes

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxPairs is the number of combinations of two settings that a round tries.
const maxPairs = 4

// findPair returns two changes that meet the goal only together, or nil. A series cannot find them, because each of its
// steps has to help on its own. If mayFallShort is set, they only have to remove most of the problem.
func (r *round) findPair(ctx context.Context, mayFallShort bool) *step {
	if len(r.candidates) == 0 || !r.hasBudget(important) {
		return nil
	}

	tried := slices.DeleteFunc(slices.Clone(r.candidates), func(c *candidate) bool {
		t := c.trials[c.top]
		return c.isLastResort() || c.halves != nil || t == nil || t.run.Set == nil || t.gain <= -minGain
	})

	var pairs []*candidate
	for _, c := range tried {
		for _, partner := range r.findPartners(c) {
			pairs = appendPair(pairs, c, partner)
		}
	}
	for i, c := range tried { // The most promising candidates come first.
		for _, earlier := range tried[:i] {
			pairs = appendPair(pairs, earlier, c)
		}
	}

	r.candidates = append(r.candidates, pairs...)
	isPair := func(c *candidate) bool { return c.halves != nil }
	if mayFallShort {
		return r.findFinalStep(ctx, important, majorGain, isPair)
	}
	return r.findCompleteStep(ctx, important, isPair)
}

// findAsPair returns the changes of two later steps, at their values, if they meet the round's goal on their own and
// keep the margin. Otherwise it returns nil.
func (r *round) findAsPair(ctx context.Context, a, b *step) *step {
	pairs := appendPair(nil, a.candidate.fixedAt(a.rung), b.candidate.fixedAt(b.rung))
	r.candidates = append(r.candidates, pairs...)
	st := r.findCompleteStep(ctx, required, func(c *candidate) bool { return slices.Contains(pairs, c) })
	if st == nil || st.variant.shortfall(&r.goal.Limit) > max(r.goal.safeBound(), b.variant.shortfall(&r.goal.Limit)) {
		return nil
	}
	return st
}

// fixedAt returns a copy of a candidate that has only one rung.
func (c *candidate) fixedAt(rung int) *candidate {
	fixed := new(*c)
	fixed.top = 0
	fixed.changes = slices.Clone(c.changes)
	for i := range fixed.changes {
		fixed.changes[i].values = []value{c.changes[i].valueAt(rung)}
	}
	return fixed
}

// findPartners returns the best candidates for the problem that a change has left in its trial, unless the round
// already has them. If the change has traded the problem for another objective or a loss, that is the problem.
func (r *round) findPartners(c *candidate) []*candidate {
	const maxPartners = 2
	t := c.trials[c.top]
	g := r.goal
	if loss := explain.MetricWithLargestMean(t.run.Set, result.LostRecordMetricNames); loss != "" &&
		t.figure <= g.Bound {
		m := rerun.MeasureOf(loss, wait.Mean)
		g = &goal{Measure: m, reported: m}
	}
	run := t.run
	if c.breach != nil {
		if limit, ok := rerun.LimitOf(&r.spec.Objectives[c.breach.objective]); ok {
			v := c.variants[c.breach.rung]
			g = &goal{Limit: limit, reported: limit.Measure}
			run, _ = v.run(v.worstRun(&limit))
		}
	}
	partners := slices.DeleteFunc(findCandidates(findSites(c.variants[c.top].spec, run, g, nil), g),
		func(x *candidate) bool {
			return x.isLastResort() ||
				slices.ContainsFunc(r.candidates, func(known *candidate) bool { return known.row == x.row })
		})
	return partners[:min(len(partners), maxPartners)]
}

// hasConflict reports whether two changes set the same key.
func hasConflict(a, b overrides) bool {
	return slices.ContainsFunc(b, func(o scenario.Override) bool { return setsPath(a, o.Path) })
}

// appendPair appends the combination of two candidates, unless there are enough or they conflict.
func appendPair(pairs []*candidate, a, b *candidate) []*candidate {
	if len(pairs) == maxPairs || hasConflict(a.overridesAt(a.top), b.overridesAt(b.top)) {
		return pairs
	}

	both := &setting{
		benefit:        "neither change is enough alone",
		tradeOff:       joinSentences(a.describeTradeOff(), format.Capitalize(b.describeTradeOff())),
		namedKeys:      slices.Concat(a.namedKeys, b.namedKeys),
		movesBrokers:   a.movesBrokers || b.movesBrokers,
		losesRecords:   a.losesRecords || b.losesRecords,
		isHardToDeploy: a.isHardToDeploy || b.isHardToDeploy,
		onlyOutlasts:   a.onlyOutlasts || b.onlyOutlasts,
	}
	return append(pairs, &candidate{
		setting: both, row: len(settings) + len(pairs), changes: slices.Concat(a.changes, b.changes),
		halves: []*candidate{a, b}, class: (a.rank() | b.rank()).class(), top: max(a.top, b.top),
		variants: map[int]*variant{}, trials: map[int]*trial{},
	})
}
