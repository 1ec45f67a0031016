package drill

import (
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/reports/alerts"
)

// A severityProfile summarizes a signal over a period: element i is the highest severity that the
// signal sustained for i+1 consecutive scrapes. A rule with a "for" duration of i scrapes fires at
// any threshold below that value. A boolean signal has severity 1 or 0, and a signal that is bad
// when low uses its reciprocal.
type severityProfile []float64

// severityProfileOf returns the profile of a signal's values, over the runs of consecutive scrapes
// that end at from..to−1.
func (s *signal) severityProfileOf(values []float64, from, to, length int) severityProfile {
	severity := make([]float64, min(to, len(values)))
	for k := range severity {
		switch v := values[k]; {
		case math.IsNaN(v):
		case s.kind == booleanCondition:
			severity[k] = 1
		case s.kind == tooLow:
			severity[k] = 1 / v
		default:
			severity[k] = v
		}
	}
	p, windowMin := make(severityProfile, length), slices.Clone(severity)
	for i := range p {
		for k := max(from, i); k < len(severity); k++ {
			windowMin[k] = min(windowMin[k], severity[k-i])
			p[i] = max(p[i], windowMin[k])
		}
	}
	return p
}

// A fittedRule is a signal, its observed profiles and the rule parameters fitted to them.
type fittedRule struct {
	signal
	healthyProfiles []severityProfile   // one per healthy day
	failureProfiles [][]severityProfile // indexed by failure and run; each ends at the detection deadline

	forScrapes int     // "for" duration in scrapes; −1 if every choice causes false alarms
	threshold  float64 // on the severityProfile scale; see ruleThreshold
}

// A failureRun identifies one run of one failure.
type failureRun struct{ failure, run int }

// evaluateSignals computes the severity profile of every signal on the healthy days and in all
// failure runs.
func (d *Drill) evaluateSignals(ctx context.Context) ([]*fittedRule, error) {
	var all []*fittedRule
	var expressions []string
	for _, s := range d.signals() {
		all, expressions = append(all, &fittedRule{signal: s, healthyProfiles: make([]severityProfile, d.HealthyDays), failureProfiles: make([][]severityProfile, len(d.failures))}), append(expressions, s.expr)
	}
	length := int(d.observationPeriod() / d.base.Scrape.EffectiveInterval())
	if err := d.forEachHealthyDay(ctx, "thresholds", 0, func(day int, run *scrape.Run) error {
		values, err := alerts.MaxValues(ctx, run, expressions)
		for i := range values {
			all[i].healthyProfiles[day] = all[i].severityProfileOf(values[i], 0, run.Count, length)
		}
		return err
	}); err != nil {
		return nil, err
	}
	return all, d.runParallel("signals in failures", len(d.failures), func(n int) error {
		f := d.failures[n]
		for _, run := range f.runs {
			values, err := alerts.MaxValues(ctx, run, expressions)
			if err != nil {
				return err
			}
			// Values start at scrape 1. The last scrape before the deadline is excluded, to allow
			// for runs whose scrapes have a later phase.
			from := run.FirstScrapeFrom(f.startsAt) - 1
			to := max(from+1, run.FirstScrapeFrom(f.startsAt+d.DetectionDeadline-run.Step)-1)
			for i := range values {
				all[i].failureProfiles[n] = append(all[i].failureProfiles[n], all[i].severityProfileOf(values[i], from, to, length))
			}
		}
		return nil
	})
}

// fitRules fits a rule to each signal. A rule targets the failures intended for it, and the
// significant failures that have no intended rule and that no earlier rule detects.
func (d *Drill) fitRules(all []*fittedRule) {
	detected := map[failureRun]bool{}
	for _, x := range all {
		var targets []failureRun
		for n, f := range d.failures {
			for run := range f.runs {
				if s := (failureRun{n, run}); f.intendedRule == x.name || f.isSignificant() && f.intendedRule == "" && !detected[s] {
					targets = append(targets, s)
				}
			}
		}
		x.chooseForAndThreshold(targets, int(d.DetectionDeadline/d.base.Scrape.EffectiveInterval())-1)
		for n, f := range d.failures {
			for run := range f.runs {
				detected[failureRun{n, run}] = detected[failureRun{n, run}] || x.forScrapes >= 0 && x.failureProfiles[n][run][x.forScrapes] > x.threshold
			}
		}
	}
}

// minMargin and maxMargin bound the ratio of a threshold to the worst simulated healthy day, since
// other days will be worse. Within these bounds, the threshold is the geometric mean of the lowest
// safe threshold and the weakest detected failure.
const minMargin, maxMargin = 1.5, 6

// minSafeThreshold returns the lowest threshold that does not fire on healthy days with a "for"
// duration of forScrapes, or +Inf if there is none.
func (x *fittedRule) minSafeThreshold(forScrapes int) float64 {
	worst := 0.0
	for _, p := range x.healthyProfiles {
		worst = max(worst, p[max(forScrapes-1, 0)]) // on another day, the same spike may last one scrape longer
	}
	switch {
	case x.kind != booleanCondition:
		return max(minMargin*worst, x.minThreshold)
	case worst > 0 || forScrapes < x.minForScrapes:
		return math.Inf(1)
	}
	return 0
}

// sufficientGap is the ratio of a failure's severity to the safe threshold beyond which a larger
// gap is no better.
const sufficientGap = 4

// chooseForAndThreshold sets the rule's "for" duration and threshold. Among the durations that
// avoid false alarms, it keeps those that detect the most targets, and of these, those with the
// widest gap up to sufficientGap. It picks the middle one, which tolerates both longer restarts and
// shorter failures. A duration of deadlineScrapes or more is used only if no shorter one is safe.
func (x *fittedRule) chooseForAndThreshold(targets []failureRun, deadlineScrapes int) {
	var best []int
	mostDetected, bestGap := -1, 0.0
	for forScrapes := range x.healthyProfiles[0] {
		if math.IsInf(x.minSafeThreshold(forScrapes), 1) || forScrapes >= max(deadlineScrapes, 1) && len(best) > 0 {
			continue
		}
		detected, gap := x.countDetected(targets, forScrapes)
		if gap = min(gap, sufficientGap); detected > mostDetected || detected == mostDetected && gap > bestGap {
			best, mostDetected, bestGap = nil, detected, gap
		}
		if detected == mostDetected && gap == bestGap {
			best = append(best, forScrapes)
		}
	}
	if x.forScrapes = -1; len(best) == 0 {
		return
	}
	x.forScrapes = best[len(best)/2]
	if x.kind == booleanCondition && !slices.ContainsFunc(x.healthyProfiles, func(p severityProfile) bool { return p[0] > 0 }) { // never true on healthy days, so waiting gains nothing
		x.forScrapes = best[0]
	}
	_, gap := x.countDetected(targets, x.forScrapes)
	x.threshold = x.minSafeThreshold(x.forScrapes) * min(math.Sqrt(gap), maxMargin/minMargin)
}

// countDetected returns how many targets the lowest safe threshold detects, and the ratio of the
// weakest detected target to that threshold.
func (x *fittedRule) countDetected(targets []failureRun, forScrapes int) (detected int, gap float64) {
	threshold, gap := x.minSafeThreshold(forScrapes), math.Inf(1)
	for _, t := range targets {
		if level := x.failureProfiles[t.failure][t.run][forScrapes]; level > threshold {
			detected, gap = detected+1, min(gap, level/threshold)
		}
	}
	return detected, gap
}

// ruleThreshold returns the threshold as it appears in the rule's expression, rounded to two
// significant digits.
func (x *fittedRule) ruleThreshold() float64 {
	if x.kind == tooLow {
		return result.RoundSignificant(1/x.threshold, 2)
	}
	return result.RoundSignificant(x.threshold, 2)
}
