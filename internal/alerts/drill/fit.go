package drill

import (
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/sim/format"
)

// sustainedPeaks summarizes the values of an alert expression over a period. Element i is the
// highest value that the expression sustained for i+1 consecutive scrapes, so a rule with a "for"
// duration of i scrapes fires at any threshold below it. Higher always means worse: a boolean
// condition counts as 1 or 0, and an expression that alerts on low values is replaced by its
// reciprocal.
type sustainedPeaks []float64

// computeSustainedPeaks returns, for each window size up to length, the highest value that the
// alert expression sustained over that many consecutive scrapes. It considers only windows whose
// last scrape has an index of at least from and less than to.
func (s *ruleTemplate) computeSustainedPeaks(values []float64, from, to, length int) sustainedPeaks {
	severity := make([]float64, min(to, len(values)))
	for k := range severity {
		switch v := values[k]; {
		case math.IsNaN(v):
		case s.conditionKind == booleanCondition:
			severity[k] = 1
		case s.conditionKind == alertBelowThreshold:
			severity[k] = 1 / v
		default:
			severity[k] = v
		}
	}
	p := make(sustainedPeaks, length)
	windowMin := slices.Clone(severity)
	for i := range p {
		for k := max(from, i); k < len(severity); k++ {
			windowMin[k] = min(windowMin[k], severity[k-i])
			p[i] = max(p[i], windowMin[k])
		}
	}
	return p
}

// A fittedRule is an alert rule template with a threshold and a "for" duration that were fitted to
// the simulated values of its expression.
type fittedRule struct {
	ruleTemplate
	// for each day without failures, the highest values that the rule's expression sustained
	peaksByHealthyDay []sustainedPeaks
	// highest values sustained before the detection deadline, indexed by failure and run
	peaksByFailureRun [][]sustainedPeaks

	forDurationInScrapes int     // the rule's "for" duration in scrapes; −1 if every duration causes false alarms
	threshold            float64 // fitted alert threshold; stored as its reciprocal if the rule alerts on low values
}

type failureRun struct{ failureIndex, runIndex int }

// evaluateRuleTemplates evaluates the expression of every alert rule template on the healthy days
// and in all failure runs, and stores the peak values that it sustained.
func (d *Drill) evaluateRuleTemplates(ctx context.Context) ([]*fittedRule, error) {
	var all []*fittedRule
	var expressions []string
	for _, s := range d.ruleTemplates() {
		all = append(all, &fittedRule{
			ruleTemplate:      s,
			peaksByHealthyDay: make([]sustainedPeaks, d.HealthyDayCount),
			peaksByFailureRun: make([][]sustainedPeaks, len(d.failures)),
		})
		expressions = append(expressions, s.expr)
	}
	length := int(d.observationPeriod() / d.faultFreeSpec.Scrape.EffectiveInterval())
	if err := d.forEachHealthyDay(ctx, "thresholds", 0, func(day int, run *scrape.Run) error {
		values, err := alerts.MaxValuePerScrape(ctx, run, expressions)
		for i := range values {
			all[i].peaksByHealthyDay[day] = all[i].computeSustainedPeaks(values[i], 0, run.ScrapeCount, length)
		}
		return err
	}); err != nil {
		return nil, err
	}
	return all, d.runParallel("signals in failures", len(d.failures), func(n int) error {
		f := d.failures[n]
		for _, run := range f.scrapedRuns {
			values, err := alerts.MaxValuePerScrape(ctx, run, expressions)
			if err != nil {
				return err
			}
			// values[0] belongs to scrape 1. The last scrape before the detection deadline is
			// excluded, because in another run the scrapes may come up to one interval later.
			from := run.FirstScrapeAtOrAfter(f.startsAt) - 1
			to := max(from+1, run.FirstScrapeAtOrAfter(f.startsAt+d.DetectionDeadline-run.ScrapeInterval)-1)
			for i := range values {
				all[i].peaksByFailureRun[n] = append(all[i].peaksByFailureRun[n],
					all[i].computeSustainedPeaks(values[i], from, to, length))
			}
		}
		return nil
	})
}

// fitRules chooses the threshold and "for" duration of each alert rule. A rule is tuned to detect
// the failures that name it as their expected alert. It is also tuned for significant failures that
// name no alert, unless an earlier rule already detects them.
func (d *Drill) fitRules(all []*fittedRule) {
	detected := map[failureRun]bool{}
	for _, x := range all {
		var targets []failureRun
		for n, f := range d.failures {
			for run := range f.scrapedRuns {
				s := (failureRun{n, run})
				if f.expectedAlertName == x.name || (f.isSignificant() && f.expectedAlertName == "" && !detected[s]) {
					targets = append(targets, s)
				}
			}
		}
		x.chooseForDurationAndThreshold(targets, int(d.DetectionDeadline/d.faultFreeSpec.Scrape.EffectiveInterval())-1)
		for n, f := range d.failures {
			for run := range f.scrapedRuns {
				detected[failureRun{n, run}] = detected[failureRun{n, run}] ||
					(x.forDurationInScrapes >= 0 && x.peaksByFailureRun[n][run][x.forDurationInScrapes] > x.threshold)
			}
		}
	}
}

// minThresholdFactor and maxThresholdFactor bound the ratio of an alert threshold to the highest
// value on the simulated healthy days. The margin is needed because other healthy days will reach
// higher values. Within these bounds, the threshold is the geometric mean of the lowest threshold
// without false alarms and the peak of the weakest detected failure.
const minThresholdFactor, maxThresholdFactor = 1.5, 6

// minThresholdWithoutFalseAlarms returns the lowest threshold at which the rule does not fire on
// the simulated days without failures, or +Inf if there is none. forScrapes is the rule's "for"
// duration, in scrapes.
func (x *fittedRule) minThresholdWithoutFalseAlarms(forScrapes int) float64 {
	worst := 0.0
	for _, p := range x.peaksByHealthyDay {
		// Use a window one scrape shorter, because the same spike may last longer on another day.
		worst = max(worst, p[max(forScrapes-1, 0)])
	}
	switch {
	case x.conditionKind != booleanCondition:
		return max(minThresholdFactor*worst, x.minThreshold)
	case worst > 0 || forScrapes < x.minForDurationInScrapes:
		return math.Inf(1)
	}
	return 0
}

// sufficientPeakToThresholdRatio is how many times a failure's peak must exceed the lowest
// threshold without false alarms to count as clearly detectable. A higher ratio is not rated
// better.
const sufficientPeakToThresholdRatio = 4

// chooseForDurationAndThreshold sets the rule's "for" duration and threshold. It starts with the
// durations that avoid false alarms and keeps those that detect the most failure runs in targets.
// Of these, it keeps the durations with the highest ratio of failure peak to threshold, capped at
// sufficientPeakToThresholdRatio. It picks the middle one, which tolerates both longer restarts and
// shorter failures. A duration of deadlineScrapes or more is used only if every shorter one causes
// false alarms.
func (x *fittedRule) chooseForDurationAndThreshold(targets []failureRun, deadlineScrapes int) {
	var best []int
	mostDetected := -1
	bestGap := 0.0
	for forScrapes := range x.peaksByHealthyDay[0] {
		if math.IsInf(x.minThresholdWithoutFalseAlarms(forScrapes), 1) ||
			(forScrapes >= max(deadlineScrapes, 1) && len(best) > 0) {
			continue
		}
		detected, gap := x.countDetectedFailureRuns(targets, forScrapes)
		gap = min(gap, sufficientPeakToThresholdRatio)
		if detected > mostDetected || (detected == mostDetected && gap > bestGap) {
			best = nil
			mostDetected = detected
			bestGap = gap
		}
		if detected == mostDetected && gap == bestGap {
			best = append(best, forScrapes)
		}
	}
	x.forDurationInScrapes = -1
	if len(best) == 0 {
		return
	}
	x.forDurationInScrapes = best[len(best)/2]
	// If the condition never holds on healthy days, use the shortest "for" duration.
	if x.conditionKind == booleanCondition &&
		!slices.ContainsFunc(x.peaksByHealthyDay, func(p sustainedPeaks) bool { return p[0] > 0 }) {
		x.forDurationInScrapes = best[0]
	}
	_, gap := x.countDetectedFailureRuns(targets, x.forDurationInScrapes)
	x.threshold = x.minThresholdWithoutFalseAlarms(x.forDurationInScrapes) *
		min(math.Sqrt(gap), maxThresholdFactor/minThresholdFactor)
}

// countDetectedFailureRuns returns how many of the failure runs in targets the rule detects at the
// lowest threshold without false alarms. gap is the lowest peak among the detected runs, divided by
// that threshold.
func (x *fittedRule) countDetectedFailureRuns(targets []failureRun, forScrapes int) (detected int, gap float64) {
	threshold := x.minThresholdWithoutFalseAlarms(forScrapes)
	gap = math.Inf(1)
	for _, t := range targets {
		if level := x.peaksByFailureRun[t.failureIndex][t.runIndex][forScrapes]; level > threshold {
			detected++
			gap = min(gap, level/threshold)
		}
	}
	return detected, gap
}

// ruleThreshold returns the threshold as it appears in the rule's expression, rounded to two
// significant digits.
func (x *fittedRule) ruleThreshold() float64 {
	if x.conditionKind == alertBelowThreshold {
		return format.RoundSignificant(1/x.threshold, 2)
	}
	return format.RoundSignificant(x.threshold, 2)
}
