package advice

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// A candidate is a proposal, applied on top of the earlier steps.
type candidate struct {
	explain.Proposal
	sample       *sample
	addsMachines bool
	wasTried     bool // confirmation has been attempted

	screeningResult   *result.Set // nil if the candidate could not be simulated
	screeningRunIndex int         // index into fixSearch.runs
	runCost           float64     // above 1 if the change makes a run process more records
}

// screen simulates each proposal in the run where the metric is worst, and returns those that reduce it
// there without losing more records. Changes that rule out the loss come first, then those that remove
// nearly all of it, then those that need no machines, and within each class the most effective.
func (s *fixSearch) screen(ctx context.Context, previous *sample, metric string, diagnosed []result.Fix) []*candidate {
	position := previous.worstRunIndex(metric)
	var passed []*candidate
	start := s.spentBudget
	for chunk := range slices.Chunk(s.buildCandidates(previous, metric, diagnosed), parallelRuns) {
		if s.spentBudget-start+float64(len(chunk)) > s.screeningBudget || ctx.Err() != nil {
			break
		}
		s.ParallelFor(len(chunk), func(i int) {
			if set, err := s.Rerun(ctx, chunk[i].sample.spec, s.runs[position], false); err == nil {
				chunk[i].screeningResult = set
			}
		})
		for _, c := range chunk {
			if c.screeningResult == nil { // a change that cannot be simulated is never suggested
				s.spentBudget++
				continue
			}
			c.screeningRunIndex, c.runCost = position, max(1, recordsHandled(c.screeningResult, 0)/max(1, recordsHandled(s.set, s.runs[position])))
			s.spentBudget += c.runCost
			if c.passesScreening(previous, metric) {
				passed = append(passed, c)
			}
		}
	}
	isProvable := func(c *candidate) bool { return hasLossBound(metric) && guaranteesNoAckedLoss(c.sample.spec) }
	// A larger buffer can merely turn dropped records into expired ones, so all kinds of loss count.
	removesLoss := func(c *candidate) bool {
		return isLossMetric(metric) && !hasLossBound(metric) && totalLoss(c.screeningResult) <= previous.lossPerRun()[position]/dominantLossFactor
	}
	slices.SortStableFunc(passed, func(a, b *candidate) int {
		return cmp.Or(
			compareBools(isProvable(b), isProvable(a)),
			compareBools(removesLoss(b), removesLoss(a)),
			compareBools(a.addsMachines, b.addsMachines),
			cmp.Compare(valueInRun(a.screeningResult, metric, 0), valueInRun(b.screeningResult, metric, 0)),
			cmp.Compare(totalLoss(a.screeningResult), totalLoss(b.screeningResult)),
		)
	})
	return preferSmallerGroups(passed, metric)
}

// preferSmallerGroups moves a candidate that resizes a group ahead of those with more consumers, if it meets the
// lag objectives or lags about as little as they do.
func preferSmallerGroups(ranked []*candidate, metric string) []*candidate {
	if metric != explain.MetricLag {
		return ranked
	}
	for i := range ranked {
		path, size := ranked[i].groupSize()
		lag := valueInRun(ranked[i].screeningResult, metric, 0)
		for j := i + 1; j < len(ranked); j++ {
			c := ranked[j]
			otherPath, otherSize := c.groupSize()
			if otherPath != path || otherSize >= size {
				continue
			}
			screened := &sample{fixSearch: c.sample.fixSearch, spec: c.sample.spec, sets: []*result.Set{c.screeningResult}}
			if extra := screened.estimate(metric) - lag; extra < minImprovement*lag || !isNoticeable(metric, extra) || screened.isWithinObjectives(metric) {
				copy(ranked[i+1:j+1], ranked[i:j])
				ranked[i], size = c, otherSize
			}
		}
	}
	return ranked
}

// groupSize returns the path and value of a candidate's first flag if it sets the size or maximum size of a group.
func (c *candidate) groupSize() (path string, size int) {
	path, value, _ := strings.Cut(c.Parts[0].Flags[0], "=")
	size, err := strconv.Atoi(value)
	if err != nil || !strings.HasSuffix(path, ".members") && !strings.HasSuffix(path, ".autoscaler.max") {
		return "", 0
	}
	return path, size
}

// passesScreening reports whether a candidate reduced a metric by enough in its screening run, and lost no
// more records than the worst run without it.
func (c *candidate) passesScreening(previous *sample, metric string) bool {
	increase := func(name string) float64 {
		return valueInRun(c.screeningResult, name, 0) - previous.value(name, c.screeningRunIndex)
	}
	gain := -increase(metric)
	if gain < minImprovement*previous.value(metric, c.screeningRunIndex) {
		return false
	}
	// A larger buffer or a longer timeout saves no records if the producer still holds them when the run ends.
	isDroppedByProducer := metric == "records.lost.buffer" || metric == "records.lost.expired"
	if isDroppedByProducer && increase("records.in_flight_at_end") > gain/2 && increase("records.acked") < gain/2 {
		return false
	}
	return totalLoss(c.screeningResult) <= slices.Max(previous.lossPerRun()) && valueInRun(c.screeningResult, metricLostAcked, 0) <= slices.Max(previous.values(metricLostAcked))
}

// compareBools puts false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// buildCandidates returns as many distinct proposals as the budget allows. It leaves out those that would
// revise an earlier step.
func (s *fixSearch) buildCandidates(previous *sample, metric string, diagnosed []result.Fix) []*candidate {
	var all []*candidate
	seen := map[string]bool{previous.spec.SHA256: true}
	for _, proposal := range explain.ProposeFixes(previous.spec, metric, diagnosed, previous.affectedResources(metric)) {
		if len(all) == int(s.screeningBudget) {
			break
		}
		path := explain.FlagPath(proposal.Parts[0].Flags[0])
		if slices.ContainsFunc(previous.flags, func(flag string) bool { return explain.FlagPath(flag) == path }) {
			continue
		}
		c := newCandidate(previous, proposal)
		if c == nil && len(proposal.Parts) > 1 {
			c = newCandidate(previous, withValidParts(previous, proposal))
		}
		if c != nil && !seen[c.sample.spec.SHA256] {
			seen[c.sample.spec.SHA256] = true
			all = append(all, c)
		}
	}
	return all
}

// newCandidate applies a proposal. It returns nil if the scenario rejects it or if it weakens a guarantee.
func newCandidate(previous *sample, proposal explain.Proposal) *candidate {
	newFlags := proposal.MergedFix().Overrides
	changed := withFlags(previous.spec, newFlags)
	if changed == nil || guarantee.IsRiskier(previous.spec, changed) {
		return nil
	}
	flags := slices.DeleteFunc(slices.Clone(previous.flags), func(earlier string) bool {
		return slices.ContainsFunc(newFlags, func(flag string) bool { return explain.FlagPath(flag) == explain.FlagPath(earlier) })
	})
	return &candidate{
		Proposal: proposal, addsMachines: addsMachines(newFlags),
		sample: &sample{fixSearch: previous.fixSearch, spec: changed, flags: append(flags, newFlags...)},
	}
}

// withValidParts drops the parts that cannot be applied. Checking one means parsing the whole scenario,
// so only the worst affected are checked and kept.
func withValidParts(previous *sample, proposal explain.Proposal) explain.Proposal {
	const maxCheckedParts = 64
	parts := proposal.Parts[:min(len(proposal.Parts), maxCheckedParts)]
	valid := []explain.ProposalPart{parts[0]}
	for _, part := range parts[1:] {
		if proposal.Parts = []explain.ProposalPart{parts[0], part}; newCandidate(previous, proposal) != nil {
			valid = append(valid, part)
		}
	}
	proposal.Parts = valid
	return proposal
}

// withoutUnhelpedGroups drops the groups whose own lag did not improve in the screening run, because their
// lag has another cause. It returns c itself if all groups improved.
func (c *candidate) withoutUnhelpedGroups(previous *sample, metric string) *candidate {
	if metric != explain.MetricLag || !c.IsForGroups() {
		return c
	}
	proposal := c.Proposal
	proposal.Parts = slices.DeleteFunc(slices.Clone(c.Parts), func(part explain.ProposalPart) bool {
		name := metric + "{group=" + part.Name + "}"
		return part.Name != c.Parts[0].Name && valueInRun(c.screeningResult, name, 0) > (1-minImprovement)*previous.value(name, c.screeningRunIndex)
	})
	if len(proposal.Parts) == len(c.Parts) {
		return c
	}
	smaller := newCandidate(previous, proposal)
	if smaller == nil {
		return c
	}
	smaller.screeningRunIndex, smaller.runCost = c.screeningRunIndex, c.runCost
	return smaller
}

// recordsHandled approximates the work of a run: each record is written, and processed by groups.
func recordsHandled(set *result.Set, run int) float64 {
	return valueInRun(set, "records.generated", run) + valueInRun(set, "records.delivered", run)
}

// totalLoss returns the number of lost records and unanswered requests in a single-run result.
func totalLoss(set *result.Set) float64 {
	total := 0.0
	for _, metric := range lossMetrics() {
		total += valueInRun(set, metric, 0)
	}
	return total
}
