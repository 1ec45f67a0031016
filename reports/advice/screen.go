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
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A candidateFix is a proposed fix that is applied on top of the fixes found so far and tested by
// simulation.
type candidateFix struct {
	explain.FixProposal
	fixedScenario            *scenarioWithFixes
	addsMachines             bool
	wasConfirmationAttempted bool // true once the search has tried to confirm this fix in further runs

	screeningResult      *result.Set // result of the single trial run; nil if the fix could not be simulated
	screeningRunPosition int         // position of the trial run in fixSearch.confirmationRunIndexes
	relativeRunCost      float64     // cost of one run relative to the original scenario; above 1 if the fix makes it process more records
}

// screenCandidateFixes simulates each proposed fix once, in the run where the metric is worst. It
// returns the fixes that reduce the metric there without losing more records, the best first. Fixes
// that provably prevent the loss rank highest, then those that remove nearly all loss, then further
// autoscaler changes that meet the objectives, then those that need no more machines. Ties are
// ordered by the remaining value of the metric.
func (s *fixSearch) screenCandidateFixes(ctx context.Context, previous *scenarioWithFixes, metric string, diagnosed []result.Fix) []*candidateFix {
	position := previous.worstRunPosition(metric)
	var passed []*candidateFix
	start := s.budgetSpentInRuns
	for chunk := range slices.Chunk(s.buildCandidateFixes(previous, metric, diagnosed), parallelSimulationCount) {
		if s.budgetSpentInRuns-start+float64(len(chunk)) > s.screeningBudgetInRuns || ctx.Err() != nil {
			break
		}
		s.ParallelFor(len(chunk), func(i int) {
			if set, err := s.Rerun(ctx, chunk[i].fixedScenario.spec, s.confirmationRunIndexes[position], false); err == nil {
				chunk[i].screeningResult = set
			}
		})
		for _, c := range chunk {
			if c.screeningResult == nil { // Drop the candidate because its simulation failed, but charge the run to the budget.
				s.budgetSpentInRuns++
				continue
			}
			c.screeningRunPosition, c.relativeRunCost = position, max(1, producedPlusDeliveredRecords(c.screeningResult, 0)/max(1, producedPlusDeliveredRecords(s.originalResult, s.confirmationRunIndexes[position])))
			s.budgetSpentInRuns += c.relativeRunCost
			if c.passesScreening(previous, metric) {
				passed = append(passed, c)
			}
		}
	}
	isProvable := func(c *candidateFix) bool {
		return isCoveredByLossBound(metric) && guaranteesNoAckedLoss(c.fixedScenario.spec)
	}
	// removesLoss reports whether a fix removes nearly all loss. It counts every kind of loss,
	// because a larger buffer can merely turn dropped records into expired ones.
	removesLoss := func(c *candidateFix) bool {
		return isLossMetric(metric) && !isCoveredByLossBound(metric) && totalLoss(c.screeningResult) <= previous.lossPerRun()[position]/dominantLossFactor
	}
	completesAutoscalerFix := func(c *candidateFix) bool {
		return changesAutoscaler(previous.appliedFlags) && c.screenedScenario().isWithinObjectives(metric)
	}
	slices.SortStableFunc(passed, func(a, b *candidateFix) int {
		return cmp.Or(
			compareBools(isProvable(b), isProvable(a)),
			compareBools(removesLoss(b), removesLoss(a)),
			compareBools(completesAutoscalerFix(b), completesAutoscalerFix(a)),
			compareBools(a.addsMachines && !completesAutoscalerFix(a), b.addsMachines && !completesAutoscalerFix(b)),
			cmp.Compare(metricValueInRun(a.screeningResult, metric, 0), metricValueInRun(b.screeningResult, metric, 0)),
			cmp.Compare(totalLoss(a.screeningResult), totalLoss(b.screeningResult)),
		)
	})
	return preferSmallerConsumerGroups(withoutNeedlessMinISRChange(passed, metric), metric)
}

// withoutNeedlessMinISRChange removes the fix that lowers min.insync.replicas if another fix achieves
// nearly as much without weakening a guarantee.
func withoutNeedlessMinISRChange(passed []*candidateFix, metric string) []*candidateFix {
	const maxRatio = 2
	return slices.DeleteFunc(slices.Clone(passed), func(c *candidateFix) bool {
		return c.LowersMinISR && slices.ContainsFunc(passed, func(other *candidateFix) bool {
			return other != c && metricValueInRun(other.screeningResult, metric, 0) <= maxRatio*metricValueInRun(c.screeningResult, metric, 0)
		})
	})
}

// preferSmallerConsumerGroups reorders ranked fixes that resize the same consumer group. A fix with
// fewer consumers moves ahead of one with more if it meets the lag objectives or has about as
// little lag.
func preferSmallerConsumerGroups(ranked []*candidateFix, metric string) []*candidateFix {
	if metric != explain.MetricLag {
		return ranked
	}
	for i := range ranked {
		path, size := ranked[i].proposedGroupSize()
		lag := metricValueInRun(ranked[i].screeningResult, metric, 0)
		for j := i + 1; j < len(ranked); j++ {
			c := ranked[j]
			otherPath, otherSize := c.proposedGroupSize()
			if otherPath != path || otherSize >= size {
				continue
			}
			screened := c.screenedScenario()
			if extra := screened.estimateMetric(metric) - lag; extra < minRelativeImprovement*lag || !isLargeEnoughToReport(metric, extra) || screened.isWithinObjectives(metric) {
				copy(ranked[i+1:j+1], ranked[i:j])
				ranked[i], size = c, otherSize
			}
		}
	}
	return ranked
}

// screenedScenario returns the changed scenario with only the result of the trial run.
func (c *candidateFix) screenedScenario() *scenarioWithFixes {
	return &scenarioWithFixes{fixSearch: c.fixedScenario.fixSearch, spec: c.fixedScenario.spec, resultsByRun: []*result.Set{c.screeningResult}}
}

// proposedGroupSize returns the path and value of the fix's first --set flag if that flag sets the
// size or the maximum size of a consumer group. Otherwise it returns "" and 0.
func (c *candidateFix) proposedGroupSize() (path string, size int) {
	path, value, _ := strings.Cut(c.FlagsByResource[0].Flags[0], "=")
	size, err := strconv.Atoi(value)
	if err != nil || !strings.HasSuffix(path, ".members") && !strings.HasSuffix(path, ".autoscaler.max") {
		return "", 0
	}
	return path, size
}

// passesScreening reports whether a candidate fix reduced a metric by enough in its single trial
// run, and lost no more records than the worst run without the fix.
func (c *candidateFix) passesScreening(previous *scenarioWithFixes, metric string) bool {
	increase := func(name string) float64 {
		return metricValueInRun(c.screeningResult, name, 0) - previous.metricInRun(name, c.screeningRunPosition)
	}
	gain := -increase(metric)
	if gain < minRelativeImprovement*previous.metricInRun(metric, c.screeningRunPosition) {
		return false
	}
	// Reject a fix that only leaves the records in the producer's buffer at the end of the run, as
	// a larger buffer or a longer timeout can do.
	if isDroppedByProducer(metric) && increase(metricname.RecordsInFlightAtEnd) > gain/2 &&
		increase(metricname.RecordsAcked) < gain/2 {
		return false
	}
	// Reject a fix that only turns dropped records into expired ones, or the reverse.
	if isDroppedByProducer(metric) && -increase(metricname.RecordsLostBuffer)-increase(metricname.RecordsLostExpired) < minRelativeImprovement*previous.metricInRun(metric, c.screeningRunPosition) {
		return false
	}
	saved, lostAcked := slices.Max(previous.lossPerRun())-totalLoss(c.screeningResult), metricValueInRun(c.screeningResult, metricname.RecordsLostAcked, 0)
	return saved >= 0 && (lostAcked <= slices.Max(previous.metricPerRun(metricname.RecordsLostAcked)) ||
		previous.isAckedLossNegligible(lostAcked, saved))
}

func isDroppedByProducer(metric string) bool {
	return metric == metricname.RecordsLostBuffer || metric == metricname.RecordsLostExpired
}

// compareBools compares two booleans for sorting, with false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// buildCandidateFixes returns as many distinct candidate fixes as the simulation budget allows. It
// omits those that would change a setting that an earlier fix has already changed.
func (s *fixSearch) buildCandidateFixes(previous *scenarioWithFixes, metric string, diagnosed []result.Fix) []*candidateFix {
	var all []*candidateFix
	seen := map[string]bool{previous.spec.SHA256: true}
	for _, proposal := range explain.ProposeFixes(previous.spec, metric, diagnosed, previous.affectedResources(metric)) {
		if len(all) == int(s.screeningBudgetInRuns) {
			break
		}
		path := explain.FlagPath(proposal.FlagsByResource[0].Flags[0])
		if slices.ContainsFunc(previous.appliedFlags, func(flag string) bool { return explain.FlagPath(flag) == path }) {
			continue
		}
		c := newCandidateFix(previous, proposal)
		if c == nil && len(proposal.FlagsByResource) > 1 {
			c = newCandidateFix(previous, withoutInvalidResourceFlags(previous, proposal))
		}
		if c != nil && !seen[c.fixedScenario.spec.SHA256] {
			seen[c.fixedScenario.spec.SHA256] = true
			all = append(all, c)
		}
	}
	return all
}

// newCandidateFix applies a proposed fix on top of previous, the scenario with the earlier fixes.
// It returns nil if the resulting scenario is invalid or has weaker guarantees against losing
// records, except as FixProposal.LowersMinISR and StartsShareGroup allow.
func newCandidateFix(previous *scenarioWithFixes, proposal explain.FixProposal) *candidateFix {
	newFlags := proposal.MergedFix().Overrides
	changed := applySetFlags(previous.spec, newFlags)
	if changed == nil || !proposal.LowersMinISR && !proposal.StartsShareGroup && guarantee.IsRiskier(previous.spec, changed) {
		return nil
	}
	flags := slices.DeleteFunc(slices.Clone(previous.appliedFlags), func(earlier string) bool {
		return slices.ContainsFunc(newFlags, func(flag string) bool { return explain.FlagPath(flag) == explain.FlagPath(earlier) })
	})
	return &candidateFix{
		FixProposal: proposal, addsMachines: addsMachines(newFlags),
		fixedScenario: &scenarioWithFixes{fixSearch: previous.fixSearch, spec: changed, appliedFlags: append(flags, newFlags...)},
	}
}

// withoutInvalidResourceFlags removes from a proposal the producers, topics or groups whose flags
// cannot be applied. Each check parses the whole scenario, so only the maxCheckedResources worst
// affected ones are checked, and the rest are dropped.
func withoutInvalidResourceFlags(previous *scenarioWithFixes, proposal explain.FixProposal) explain.FixProposal {
	const maxCheckedResources = 64
	parts := proposal.FlagsByResource[:min(len(proposal.FlagsByResource), maxCheckedResources)]
	valid := []explain.ResourceFlags{parts[0]}
	for _, part := range parts[1:] {
		if proposal.FlagsByResource = []explain.ResourceFlags{parts[0], part}; newCandidateFix(previous, proposal) != nil {
			valid = append(valid, part)
		}
	}
	proposal.FlagsByResource = valid
	return proposal
}

// withoutUnimprovedGroups removes from a lag fix the consumer groups whose own lag did not improve
// in the trial run, because their lag has another cause. It returns c itself if all groups
// improved.
func (c *candidateFix) withoutUnimprovedGroups(previous *scenarioWithFixes, metric string) *candidateFix {
	if metric != explain.MetricLag || !c.TargetsConsumerGroups() {
		return c
	}
	proposal := c.FixProposal
	proposal.FlagsByResource = slices.DeleteFunc(slices.Clone(c.FlagsByResource), func(part explain.ResourceFlags) bool {
		name := metric + metricname.OfGroup(part.Name)
		return part.Name != c.FlagsByResource[0].Name && metricValueInRun(c.screeningResult, name, 0) > (1-minRelativeImprovement)*previous.metricInRun(name, c.screeningRunPosition)
	})
	if len(proposal.FlagsByResource) == len(c.FlagsByResource) {
		return c
	}
	smaller := newCandidateFix(previous, proposal)
	if smaller == nil {
		return c
	}
	smaller.screeningRunPosition, smaller.relativeRunCost = c.screeningRunPosition, c.relativeRunCost
	return smaller
}

// producedPlusDeliveredRecords returns the number of records that were generated plus the number
// that were delivered to consumer groups. The sum approximates the cost of simulating a run.
func producedPlusDeliveredRecords(set *result.Set, run int) float64 {
	return metricValueInRun(set, metricname.RecordsGenerated, run) + metricValueInRun(set, metricname.RecordsDelivered, run)
}

// totalLoss returns the number of lost records and unanswered requests in a single-run result.
func totalLoss(set *result.Set) float64 {
	total := 0.0
	for _, metric := range lossMetrics() {
		total += metricValueInRun(set, metric, 0)
	}
	return total
}
