package fixes

import (
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

const (
	// The bounds on the number of runs that confirm a change. It never exceeds the runs of the original result.
	minConfirmationRuns = 3
	maxConfirmationRuns = 20
	// minRunsToReject is the number of runs from which a change that helps in only one of them counts as useless. If it
	// helps in half of all runs, five further runs all miss that with a chance of 3 %.
	minRunsToReject = 6
	// confirmationShare is the inverse of the fraction of the remaining budget that one confirmation may use.
	confirmationShare = 3
	// slack is the fraction of a change's gain that a smaller value may give up.
	slack = 0.05
	// maxDiskUsage is the usage up to which a smaller value may fill a disk.
	maxDiskUsage = 0.85
	// maxOverrun is the multiple of the budget from which a change is confirmed without looking for a smaller value.
	maxOverrun = 1.3
)

// confirmSmallest returns the smallest confirmed value of a candidate that does about as well as the given rung.
// It returns nil if further runs show that the candidate does not help.
func (r *round) confirmSmallest(ctx context.Context, c *candidate, probed int) *step {
	rung := r.findSmallest(ctx, c, probed)
	st := r.confirm(ctx, c, rung)
	lacksMargin := st == nil || (c.trials[probed].grade > helps &&
		!(st.meetsGoal && st.variant.shortfall(&r.goal.Limit) <= (r.goal.safeBound()+r.goal.Bound)/2))
	for rung < probed && lacksMargin && r.canConfirmAgain() {
		rung = (rung + probed + 1) / 2
		if larger := r.confirm(ctx, c, rung); larger != nil && (st == nil || larger.meetsGoal) {
			return larger
		}
		if st == nil || st.meetsGoal { // Only a value that helps, but misses the goal, justifies further attempts.
			break
		}
	}
	if rung == probed || st != nil || !c.hasPostponed {
		return st
	}

	// A value that only just keeps up is no evidence against the probed one, so that may overrun the budget.
	if r.rerunner.RunsWithinLimit() < r.leastConfirmationRuns() {
		c.isOutOfBudget = true
		return nil
	}
	return r.confirm(ctx, c, probed)
}

func (r *round) canConfirmAgain() bool {
	return r.rerunner.AffordableRuns(maxOverrun) > 0 && r.rerunner.RunsWithinLimit() >= r.leastConfirmationRuns()
}

// findSmallest narrows down the rungs below probed, rerun.BatchSize of them at a time.
func (r *round) findSmallest(ctx context.Context, c *candidate, probed int) int {
	low, high := -1, probed // The first is too small, and the second is enough.
	// The probed value is often far too large, so the first attempt may overrun the budget further.
	for overrun := 2 * maxOverrun; high-low > 1 && r.canRefine(overrun); overrun = maxOverrun {
		var rungs []int
		var probes []probe
		for i := 1; i <= rerun.BatchSize; i++ {
			if rung := low + max(i, i*(high-low)/(rerun.BatchSize+1)); rung < high {
				rungs = append(rungs, rung)
				if c.trials[rung] == nil {
					probes = append(probes, probe{c, rung})
				}
			}
		}
		r.simulate(ctx, probes)

		for _, rung := range rungs {
			if r.isAsGood(c.trials[rung], c.trials[probed]) {
				high = rung
				break
			}
			low = rung
		}
	}
	return high
}

// canRefine reports whether a multiple of the budget allows looking for a smaller value, and whether that leaves
// enough work to confirm it. One of the trials counts as a confirmation run.
func (r *round) canRefine(overrun float64) bool {
	return r.rerunner.AffordableRuns(overrun) > 0 &&
		r.rerunner.RunsWithinLimit() >= rerun.BatchSize+r.leastConfirmationRuns()-1
}

func (r *round) leastConfirmationRuns() int { return min(minConfirmationRuns, r.from.runCount) }

// isAsGood reports whether a smaller change can replace a larger one.
func (r *round) isAsGood(t, larger *trial) bool {
	if t.grade < larger.grade {
		return false
	}
	limits := []rerun.Limit{{Metric: metricname.DiskUsed, Bound: maxDiskUsage}}
	for i := range r.spec.Objectives {
		if limit, ok := rerun.LimitOf(&r.spec.Objectives[i]); ok {
			limits = append(limits, limit)
		}
	}

	isBroken := func(l rerun.Limit) bool { return l.Shortfall(t.run) > l.Bound && l.Shortfall(larger.run) <= l.Bound }
	if slices.ContainsFunc(limits, isBroken) {
		return false
	}
	return (t.grade == meets && r.goal.hasObjectiveLimit) || t.gain >= (1-slack)*larger.gain
}

// confirm simulates a change in further runs. It returns nil if the change does not help in them.
func (r *round) confirm(ctx context.Context, c *candidate, rung int) *step {
	v := c.variantAt(r.from, rung)
	if v == nil {
		return nil
	}

	v.isQuick = r.isQuick && !r.rerunner.CanAffordFullRun()
	if t := c.trials[rung]; r.isQuick == v.isQuick && t != nil && t.run.Set != nil {
		v.add(r.number, t.run)
	}
	if !r.runInFull(ctx, v) && !r.runInPart(ctx, v) {
		return nil
	}

	if !r.helpsInFurtherRuns(c, v) {
		return nil
	}
	if i := r.findBrokenObjective(v); i >= 0 {
		c.breach = &breach{objective: i, rung: rung}
		return nil
	}
	postpones, err := r.onlyPostpones(ctx, v)
	if err != nil {
		return nil // A change that cannot be simulated is not offered.
	}
	if postpones {
		c.hasPostponed = true
		return nil
	}

	st := &step{round: r, candidate: c, rung: rung, variant: v, meetsGoal: r.goal.isMetBy(v)}
	if st.meetsGoal {
		st.remainder = r.describeRemainder(c, v.spec, v.runs[0])
	} else if st.losesGainInWindows() {
		return nil
	}
	return st
}

// runInPart simulates as many runs of a variant as its share of the budget allows, and reports whether that worked.
func (r *round) runInPart(ctx context.Context, v *variant) bool {
	if !r.extend(ctx, v, minConfirmationRuns) {
		return false
	}
	// Further runs narrow the interval, which a proof does not need.
	return v.isProvenLossless(r.goal.reported) ||
		r.extend(ctx, v, min(maxConfirmationRuns, r.rerunner.SpareRuns()/confirmationShare))
}

// extend simulates a variant until it has n runs, all of the scenario's, or as many as the limit on work allows. It
// returns false if a run fails, or if the variant still has none.
func (r *round) extend(ctx context.Context, v *variant, n int) bool {
	var jobs []rerun.Job
	for i := len(v.runs); i < min(n, v.runCount); i++ {
		jobs = append(jobs, rerun.Job{Run: (r.number + i) % v.runCount, Changed: v.spec, IsQuick: v.isQuick})
	}
	for i, set := range r.rerunner.Run(ctx, jobs) {
		if set == nil {
			return false
		}
		v.add(jobs[i].Run, rerun.Run{Set: set})
	}
	return len(v.runs) > 0
}

// helpsInFurtherRuns reports whether a change improves the goal's figure, and not just by chance. Any change that
// draws other random numbers tends to improve the run of the trials, so the evidence has to come from others. It
// marks the candidate as inconclusive if they are too few to reject it, unless the change has made them worse.
func (r *round) helpsInFurtherRuns(c *candidate, v *variant) bool {
	var before, after float64       // in the further runs that had the problem
	var allBefore, allAfter float64 // in all further runs, of which those within the bound count as at the bound

	for i, number := range v.numbers {
		earlier, isKnown := r.from.run(number)
		if !isKnown {
			continue
		}
		if r.movesProblem(c, earlier, v.runs[i]) {
			return false
		}
		if i == 0 {
			continue
		}

		figure := r.focus.Shortfall(earlier)
		changed := shortfallIn(&r.focus, v.runs[i], v.isQuick)
		if figure > r.goal.Bound {
			before, after = before+figure, after+changed
		}
		allBefore += max(figure, r.goal.Bound)
		allAfter += max(changed, r.goal.Bound)
	}

	if v.shortfall(&r.goal.Limit) <= r.goal.Bound {
		return true
	}

	isLower := v.shortfall(&r.focus) <= (1-minGain)*r.from.shortfall(&r.focus)
	isWorse := allAfter > (1+minGain)*allBefore // A smaller difference is noise, as it is for a gain.
	isConfirmed := isLower && !isWorse && after <= (1-minGain)*before
	c.isInconclusive = isLower && !isConfirmed && !isWorse && len(v.runs) < minRunsToReject
	return isConfirmed
}

// breaksObjective reports whether a trial misses an objective that is met without its change.
func (r *round) breaksObjective(run rerun.Run) bool {
	for i := range r.spec.Objectives {
		l, ok := rerun.LimitOf(&r.spec.Objectives[i])
		if ok && l.Shortfall(run) > l.Bound && r.from.shortfall(&l) <= l.Bound {
			return true
		}
	}
	return false
}

func countIn(run rerun.Run, metrics ...string) (total float64) {
	for _, metric := range metrics {
		total += rerun.Measure{Metric: metric, Statistic: wait.Mean}.InOrZero(run)
	}
	return total
}

// lossIn returns the lost records and the unanswered requests of a run.
func lossIn(run rerun.Run) float64 {
	return countIn(run,
		append(slices.Clip(result.LostRecordMetricNames), metricname.RequestsFailed, metricname.RequestsDropped)...)
}

// movesProblem reports whether a change only trades the problem for lost records, for another kind of loss, or for
// records or an operation that are still waiting when the run ends. A smaller harm is reported as a side effect instead.
func (r *round) movesProblem(c *candidate, before, after rerun.Run) bool {
	const (
		// noiseFactor is how much a loss that the change does not aim at may exceed that of the worst run.
		noiseFactor = 2
		// The fractions of the traffic that may be lost, and that may be left waiting or be rejected.
		negligibleLoss, negligibleShare = 0.001, 0.01
	)

	increase := func(metrics ...string) float64 { return countIn(after, metrics...) - countIn(before, metrics...) }
	leftWaiting := increase(metricname.RecordsInFlightAtEnd, metricname.RequestsInFlightAtEnd)
	written := increase(metricname.RecordsAcked, metricname.RecordsPhantom, metricname.RequestsAnswered)
	traffic := countIn(before, metricname.RecordsGenerated, metricname.RequestsTotal)
	losesMoreThan := func(share float64) bool {
		return lossIn(after) > max(noiseFactor*slices.Max(r.from.values(lossIn)), share*traffic)
	}

	switch name := r.goal.reported.Name(); {
	case stopsOperation(before, after):
		return true
	case c.losesRecords:
		return false
	case name == metricname.RecordsLostAcked, name == metricname.RecordsTruncated:
		// A rejected write is better than a silent loss, but not at any price.
		return losesMoreThan(negligibleShare)
	case countsLosses(name):
		// Records that a producer no longer drops may add to a lag, but they must reach the log. Those that a group no
		// longer skips may do so only if retention spares them, or else the group is overloaded.
		saved := -increase(name)
		stuck := 0.0
		isOfGroup := name == metricname.RecordsLostRetention || name == metricname.RecordsLostSkipped
		if !isOfGroup || increase(metricname.RecordsLostRetention) > 0 {
			stuck = max(0, min(leftWaiting, saved-written))
		}
		return saved > 0 && max(0, lossIn(after)-lossIn(before)+saved)+stuck > largeGain*saved
	}
	tolerated := max(negligibleShare*traffic, math.Sqrt(traffic)) // A few records vary as much as their arrivals do.
	return losesMoreThan(negligibleLoss) || (leftWaiting > tolerated && written <= 0)
}

// stopsOperation reports whether a change keeps a reassignment or a rolling restart from finishing.
func stopsOperation(before, after rerun.Run) bool {
	isNew := func(kind diag.Kind) bool { return after.Set.HasWarning(kind) && !before.Set.HasWarning(kind) }
	return isNew(diag.ReassignmentUnfinished) || isNew(diag.RestartUnfinished) || isNew(diag.ThrottleTooLow)
}

// losesFarMore reports whether a fix for a loss adds far more to all losses together than it saves. Unlike
// movesProblem, it judges a whole series, because a later step can prevent the loss that an earlier one adds.
func (r *round) losesFarMore(v *variant) bool {
	const (
		// An application can handle a rejected write, but not a silent loss, so many of them weigh as much as one.
		maxLostPerSaved   = 100
		negligibleRecords = 1000
	)
	m := r.goal.reported
	if !countsLosses(m.Name()) && !countsAckedLoss(m) {
		return false
	}
	saved := r.from.estimate(m) - v.estimate(m)
	return v.lossAddedTo(r.from) > max(negligibleRecords, maxLostPerSaved*saved)
}

// lossAddedTo estimates how many more records per run a variant loses than an earlier one, by comparing the same runs.
func (v *variant) lossAddedTo(earlier *variant) float64 {
	tolerance := 0.0
	if v.isQuick != earlier.isQuick { // The two kinds of run differ even without a change.
		tolerance = minGain
	}
	mean := earlier.combine(earlier.values(lossIn), false)
	added := v.values(lossIn)
	for i, number := range v.numbers {
		before := mean
		if run, isKnown := earlier.run(number); isKnown {
			before = lossIn(run)
		}
		added[i] -= float64((1 + tolerance) * before)
	}
	return v.combine(added, false)
}
