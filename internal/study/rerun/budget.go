package rerun

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

// The budget is the work of the original result plus an allowance, which is half of that work within two
// limits. A search that has not met a failed objective yet may also use a reserve, with which the allowance is the
// whole work or that of reserveRuns runs.
const (
	minAllowance = work.PerCPUSecond / 2
	maxAllowance = 12 * work.PerCPUSecond
	reserveRuns  = 16
	minReserve   = 5 * work.PerCPUSecond
	// maxWork limits all extra work, including the runs with which a search exceeds its budget. It takes 20 s on
	// BatchSize cores.
	maxWork = BatchSize * 20 * work.PerCPUSecond
)

// These constants limit the default runs and the extra runs of a large scenario together. Its replay and its output
// take about 10 CPU seconds more, and the answer is due in 30 s on two cores.
const (
	maxWorkOfLargeFailure = 45 * work.PerCPUSecond
	maxWorkOfLargePass    = 25 * work.PerCPUSecond // if no objective is missed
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

// A budget holds the work that the extra runs of one result may do, and the work that they have done.
type budget struct {
	regular, withReserve work.Units
	limit                work.Units // the part of maxWork that Start has left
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
func (b *budget) allocate(spec *scenario.Spec, set *result.Set, full *work.Account, quick *result.Set) {
	b.overhead = max(minWorkPerRerun, workPerMetric*work.Units(len(set.Metrics)))
	b.runCost = full.Own() + b.overhead
	var incidents work.Units
	if quick != nil {
		incidents = quick.Work.Total() - quick.Work.Own()
		b.baselineCost = max(0, full.Total()-quick.Work.Total())
		b.limit -= quick.Work.Own() + b.overhead
	}
	if quick != nil || set.Replications > 1 { // Start has repeated the run.
		b.limit -= b.runCost
	}
	b.changedCost = b.runCost + incidents
	b.changedRuns = 1
	original := b.meter.Add(full) + work.Units(set.Replications-1)*(full.Own()+incidents)
	original -= max(0, b.baselineCost-maxAllowance) // A search never samples such a baseline again by choice.
	b.regular = max(1, min(b.limit, original+min(max(original/2, minAllowance), maxAllowance)))
	reserve := reserveRuns * (full.Own() + minWorkPerRerun) // The size of a result does not raise the budget.
	b.withReserve = min(b.limit, original+min(max(original, reserve, minReserve), maxAllowance))
	if spec.IsLarge() && quick != nil {
		// Runs that the user adds take nothing away.
		laterRuns := work.Units(min(set.Replications, spec.AffordableRuns()) - 1)
		b.limitTotalWork(set, full.Total()+b.overhead+laterRuns*b.changedCost)
	}
}

// limitTotalWork lowers the limit for a large scenario whose own runs took the given work. One run always remains, for
// the test without faults.
func (b *budget) limitTotalWork(set *result.Set, original work.Units) {
	total := maxWorkOfLargePass
	measuring := maxWork - b.limit
	least := b.runCost
	if slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool { return o.IsMissed() }) {
		total = maxWorkOfLargeFailure
		// An answer that is late anyway may take a quarter longer, if that gives it a fix.
		least = max(least, min(original-total, original/4))
	}
	b.limit = min(b.limit, max(least, total-original-measuring))
	b.regular = max(1, min(b.regular, b.limit))
}

// chargeRun charges a job. set is nil if the job failed.
func (b *budget) chargeRun(job *Job, set *result.Set) {
	cost := b.runCost
	if set != nil {
		cost = b.meter.Add(set.Work) + b.overhead
	}
	b.spent += cost
	if job.Changed != nil {
		b.changedCost += cost
		b.changedRuns++
	}
}

// TryCharge charges work other than a run, unless that would exceed maxWork. It reports whether it did.
func (b *budget) TryCharge(cost work.Units) bool {
	if b.spent+cost > b.limit {
		return false
	}
	b.spent += cost
	return true
}

// SpareRuns returns how many more runs like the original ones fit into the budget.
func (b *budget) SpareRuns() int { return int(max(0, b.regular-b.spent) / b.runCost) }

// AffordableRuns is like SpareRuns, for a fraction of the budget with its reserve.
func (b *budget) AffordableRuns(fraction float64) int {
	return int(max(0, work.Units(fraction*float64(b.withReserve))-b.spent) / b.runCost)
}

// RunsWithinLimit returns how many more runs of changed scenarios fit into maxWork.
func (b *budget) RunsWithinLimit() int {
	return b.countWithinLimit(max(b.runCost, b.changedCost/b.changedRuns))
}

func (b *budget) countWithinLimit(cost work.Units) int {
	if cost > maxWork/BatchSize { // One run uses only one core.
		return 0
	}
	return int(max(0, b.limit-b.spent) / cost)
}

// CanAffordFullRun reports whether the budget allows sampling again what quick runs omit.
func (b *budget) CanAffordFullRun() bool {
	return b.baselineCost <= maxAllowance && b.spent+b.baselineCost <= b.withReserve && b.RunsWithinLimit() > 0
}

// shareOfRun returns the part of a search's progress that the next run takes, if the search uses its whole budget.
func (b *budget) shareOfRun() float64 {
	if b.withReserve <= 0 { // The first runs measure the budget.
		return 1.0 / reserveRuns
	}
	return float64(max(b.runCost, b.changedCost/max(1, b.changedRuns))) / float64(b.withReserve)
}
