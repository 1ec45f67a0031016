package rerun

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

// The models do not charge for parsing a scenario, or for preparing a run and building its result. With 2,000
// topics and producers, parsing takes 0.25 s, and a run with 122,000 metrics takes 0.7 s more than it is charged.
const (
	workPerEntry    = 125
	workPerMetric   = 12
	minWorkPerRerun = work.PerCPUSecond / 100
)

// ParseCost returns the approximate work of parsing a scenario.
func ParseCost(spec *scenario.Spec) work.Units {
	entries := len(spec.Topics) + len(spec.Producers) + len(spec.Groups) + len(spec.Services) + len(spec.Faults)
	return workPerEntry * work.Units(1+entries)
}

// BatchCost estimates the work of one run in the batch model. Decisions use it where a result that was merged from
// parts, which has no record of its work, must get the same answer.
func BatchCost(spec *scenario.Spec) work.Units {
	const limit = 1e15 // Sums over many runs must not overflow.
	return work.Units(min(batch.EstimateTime(spec)*float64(work.PerCPUSecond), limit))
}

// CostPerRun returns the approximate work of each run of a result.
func CostPerRun(set *result.Set) work.Units {
	simulated := set.Work.Total() / work.Units(set.Replications)
	return max(simulated+workPerMetric*work.Units(len(set.Metrics)), minWorkPerRerun)
}

// spending holds the work that the extra runs of one result may do, and the work that they have done.
type spending struct {
	regular, withReserve work.Units
	limit                work.Units // the part of budget.Search that Start has left
	spent                work.Units
	meter                work.Meter

	overhead     work.Units // of each run, in addition to the work that its model charges
	runCost      work.Units // of a run whose samples are all cached
	baselineCost work.Units // of the samples that quick runs omit
	// changedCost is the cost of changedRuns runs of changed scenarios, which may need new samples of their
	// incidents. The first of these runs is an estimate.
	changedCost, changedRuns work.Units
}

// allocate sets the budget for a result from the work of one of its runs. quick is a quick version of that run in
// the flow model, and otherwise nil.
func (s *spending) allocate(spec *scenario.Spec, set *result.Set, full *work.Account, quick *result.Set) {
	s.overhead = max(minWorkPerRerun, workPerMetric*work.Units(len(set.Metrics)))
	s.runCost = full.Own() + s.overhead

	var incidents work.Units
	if quick != nil {
		incidents = quick.Work.Total() - quick.Work.Own()
		s.baselineCost = max(0, full.Total()-quick.Work.Total())
		s.limit -= quick.Work.Own() + s.overhead
	}
	if quick != nil || set.Replications > 1 { // Start has repeated the run.
		s.limit -= s.runCost
	}
	s.changedCost = s.runCost + incidents
	s.changedRuns = 1

	original := s.meter.Add(full) + work.Units(set.Replications-1)*(full.Own()+incidents)
	original -= max(0, s.baselineCost-budget.MaxAllowance) // A search never samples such a baseline again by choice.
	s.regular = max(1, min(s.limit, original+min(max(original/2, budget.MinAllowance), budget.MaxAllowance)))
	reserve := budget.ReserveRuns * (full.Own() + minWorkPerRerun) // The size of a result does not raise the budget.
	s.withReserve = min(s.limit, original+min(max(original, reserve, budget.MinReserve), budget.MaxAllowance))

	if spec.IsLarge() && quick != nil {
		// Runs that the user adds take nothing away.
		laterRuns := work.Units(min(set.Replications, spec.AffordableRuns()) - 1)
		s.limitTotalWork(set, full.Total()+s.overhead+laterRuns*s.changedCost)
	}
}

// limitTotalWork lowers the limit for a large scenario whose own runs took the given work. One run always remains, for
// the test without faults.
func (s *spending) limitTotalWork(set *result.Set, original work.Units) {
	total := budget.LargePass
	measuring := budget.Search - s.limit
	least := s.runCost
	if slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool { return o.IsMissed() }) {
		total = budget.LargeFailure
		// An answer that is late anyway may take a quarter longer, if that gives it a fix.
		least = max(least, min(original-total, original/4))
	}
	s.limit = min(s.limit, max(least, total-original-measuring))
	s.regular = max(1, min(s.regular, s.limit))
}

// chargeRun charges a job. set is nil if the job failed.
func (s *spending) chargeRun(job *Job, set *result.Set) {
	cost := s.runCost
	if set != nil {
		cost = s.meter.Add(set.Work) + s.overhead
	}
	s.spent += cost
	if job.Changed != nil {
		s.changedCost += cost
		s.changedRuns++
	}
}

// TryCharge charges work other than a run, unless that would exceed budget.Search. It reports whether it did.
func (s *spending) TryCharge(cost work.Units) bool {
	if s.spent+cost > s.limit {
		return false
	}
	s.spent += cost
	return true
}

// Spent returns the work that has been charged.
func (s *spending) Spent() work.Units { return s.spent }

// SpareRuns returns how many more runs like the original ones fit into the budget.
func (s *spending) SpareRuns() int { return int(max(0, s.regular-s.spent) / s.runCost) }

// AffordableRuns is like SpareRuns, for a fraction of the budget with its reserve.
func (s *spending) AffordableRuns(fraction float64) int {
	return int(max(0, work.Units(fraction*float64(s.withReserve))-s.spent) / s.runCost)
}

// RunsWithinLimit returns how many more runs of changed scenarios fit into budget.Search.
func (s *spending) RunsWithinLimit() int {
	return s.countWithinLimit(s.costOfChangedRun())
}

func (s *spending) costOfChangedRun() work.Units {
	return max(s.runCost, s.changedCost/max(1, s.changedRuns))
}

func (s *spending) countWithinLimit(cost work.Units) int {
	if cost > budget.Search/BatchSize { // One run uses only one core.
		return 0
	}
	return int(max(0, s.limit-s.spent) / cost)
}

// CanAffordFullRun reports whether the budget allows sampling again what quick runs omit.
func (s *spending) CanAffordFullRun() bool {
	return s.baselineCost <= budget.MaxAllowance && s.spent+s.baselineCost <= s.withReserve && s.RunsWithinLimit() > 0
}

// shareOfRun returns the part of a search's progress that the next run takes, if the search uses its whole budget.
func (s *spending) shareOfRun() float64 {
	if s.withReserve <= 0 { // The first runs measure the budget.
		return 1.0 / budget.ReserveRuns
	}
	return float64(s.costOfChangedRun()) / float64(s.withReserve)
}
