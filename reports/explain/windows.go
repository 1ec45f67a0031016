package explain

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Names of the metrics that count incorrect window results. They are explained from a run's metrics.
const (
	MetricWrongWindows   = metricname.WindowsWrong
	MetricMissingWindows = metricname.WindowsMissing
)

// WindowMetrics returns the names of the metrics that count wrong and missing window results.
func WindowMetrics() []string { return []string{MetricWrongWindows, MetricMissingWindows} }

// explainWindows explains wrong or missing window results by the largest cause in the most affected
// group: records that were counted twice, dropped as late, or lost.
func (rd *runDiagnoser) explainWindows(metric string) *Explanation {
	g := rd.groupWithLargestMetric(metric)
	if g == nil {
		return nil
	}
	value := func(name string) float64 { return rd.metricValue(name + metricname.OfGroup(g.Name)) }
	lossMetric, lostRecords := "", 0.0
	for _, name := range LossMetrics() {
		if n := rd.metricValue(name); n > lostRecords {
			lossMetric, lostRecords = name, n
		}
	}
	// A lost record and a late one can both split a session, remove its stop event or empty a window.
	late, lost, duplicated := value(metricname.WindowsWrongLate), value(metricname.WindowsWrongLost), value(metricname.WindowsWrongDuplicated)
	either := value(metricname.WindowsWrongTimeout) + value(metricname.WindowsWrongSplit)
	if metric == MetricMissingWindows {
		either, duplicated = value(metric), 0
	}
	if late > lost || late == lost && value(metricname.RecordsLate) > lostRecords {
		late += either
	} else {
		lost += either
	}
	e := &Explanation{Title: titleForWindows(metric, value(metric)), Group: g.Name, FailureMode: "wrong windows"}
	switch {
	case duplicated >= max(late, lost):
		e.RootCause = "records were counted twice, because the window state already contained them when they were processed again" + rd.describeUnderlyingCause(e, rd.largerDuplicateMetric(g))
		if value(MetricDuplicatedConsumed) > 0 && canReplayClosedWindows(g) {
			e.RootCause += fmt.Sprintf(". The group commits only every %s, so older records also reached closed windows and were emitted as results of their own", format.RoundedDuration(replayPeriod(g)))
		}
	case late >= lost:
		e.RootCause = fmt.Sprintf("newer records advanced stream time, so delayed records arrived after the grace period of %s and were dropped", format.RoundedDuration(g.Windows.Grace)) + rd.describeCauseOfDelay()
	case rd.metricValue(metricname.SessionsSplit) > lostRecords:
		e.RootCause = "sessions changed region, and " + g.Name + " receives only the events of one region"
	default:
		e.RootCause = "records never reached the group" + rd.describeUnderlyingCause(e, lossMetric)
	}
	e.Fixes = rd.suggestWindowFixes(g, lossMetric)
	return e
}

// replayPeriod returns the time between two commits or checkpoints of a group, which is the longest
// period that a new owner of a partition processes again. It is 0 if the group commits every poll.
func replayPeriod(g *scenario.Group) time.Duration {
	switch {
	case g.State != nil:
		return g.State.Checkpoint
	case g.Commit == scenario.CommitAfterProcessing && g.Delivery != scenario.ExactlyOnce:
		return g.Config.AutoCommitInterval
	}
	return 0
}

// canReplayClosedWindows reports whether a window can leave the store before its records are committed.
func canReplayClosedWindows(g *scenario.Group) bool {
	return replayPeriod(g) > g.Windows.Retention()
}

// suggestDeduplication returns the fix for duplicates, or nil if the group already has it. Record IDs
// expire with their window, so the window must stay open until its records are committed.
func suggestDeduplication(fc *fixContext, g *scenario.Group) []Fix {
	fix := Fix{
		Description: fmt.Sprintf("deduplicate records in %s: a record that arrives again is not counted", g.Name),
		TradeOff:    "each record needs a unique ID, which is stored until its window closes", Overrides: fc.groupOverrides("deduplicate", "true"),
	}
	if canReplayClosedWindows(g) {
		grace := graceCovering(replayPeriod(g) - g.Windows.Gap)
		fix.Description = fmt.Sprintf("deduplicate records in %s, with a grace period of %s: windows stay open until their records are committed", g.Name, format.RoundedDuration(grace))
		fix.Overrides = append(fix.Overrides, graceOverrides(fc, grace)...)
	} else if g.Windows.Deduplicate {
		return nil
	}
	return []Fix{fix}
}

func graceOverrides(fc *fixContext, grace time.Duration) []scenario.Override {
	return fc.groupOverrides("windows.grace", fmt.Sprintf("%.0fs", grace.Seconds()))
}

func titleForWindows(metric string, count float64) string {
	outcome := map[string]string{MetricWrongWindows: "wrong", MetricMissingWindows: "missing"}[metric]
	if math.Round(count) == 1 {
		return "1 window result was " + outcome + "."
	}
	return format.WholeNumber(count) + " window results were " + outcome + "."
}

// largerDuplicateMetric returns the metric that accounts for most of a group's duplicates. Records
// that were written twice are also processed twice.
func (rd *runDiagnoser) largerDuplicateMetric(g *scenario.Group) string {
	if 2*rd.metricValue(MetricDuplicatedProduced) > rd.metricValue(MetricDuplicatedConsumed+metricname.OfGroup(g.Name)) {
		return MetricDuplicatedProduced
	}
	return MetricDuplicatedConsumed
}

// describeCauseOfDelay returns a sentence on why records were written out of order, or "".
func (rd *runDiagnoser) describeCauseOfDelay() string {
	for i := range rd.spec.Groups {
		g := &rd.spec.Groups[i]
		if lag := rd.metricDuration(MetricLag + metricname.OfGroup(g.Name)); g.Forward != nil && g.Windows == nil &&
			lag > max(MinReportedDelay, 2*rd.metricDuration(MetricStall)) {
			return ". Group " + g.Name + " forwarded them up to " + format.RoundedDuration(lag) + " late"
		}
	}
	if rd.metricDuration(MetricStall) < MinReportedDelay {
		return ""
	}
	return ". Writes stalled for up to " + format.RoundedDuration(rd.metricDuration(MetricStall))
}

// describeUnderlyingCause returns a sentence with the root cause of another metric, or "". The caller
// appends it to the root cause of outer.
func (rd *runDiagnoser) describeUnderlyingCause(outer *Explanation, metric string) string {
	if rd.metricValue(metric) > 0 {
		if e := rd.diagnose(metric); e.HasCause() {
			outer.quoteLag(e)
			return ". " + format.Capitalize(e.RootCause)
		}
	}
	return ""
}

// suggestWindowFixes suggests a fix for each cause that is present. A longer grace period turns late
// duplicates into counted ones, so a group may need both that and deduplication.
func (rd *runDiagnoser) suggestWindowFixes(g *scenario.Group, lossMetric string) (fixes []Fix) {
	fc := newFixContext(rd.spec, g)
	if maxOverRuns(rd.results, MetricDuplicatedConsumed)+maxOverRuns(rd.results, MetricDuplicatedProduced) > 0 {
		fixes = suggestDeduplication(fc, g)
	}
	delay := secondsToDuration(max(maxOverRuns(rd.results, MetricStall), maxOverRuns(rd.results, MetricLag)))
	if grace := graceCovering(delay); grace > g.Windows.Grace && maxOverRuns(rd.results, metricname.RecordsLate) > 0 {
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("raise the grace period of %s to %s: delayed records still count", g.Name, format.RoundedDuration(grace)),
			TradeOff:    "every result is final later, and windows stay in the state for longer", Overrides: graceOverrides(fc, grace),
		})
	}
	if lossMetric == "" {
		return fixes
	}
	if loss := rd.diagnose(lossMetric); loss.HasCause() {
		fixes = append(fixes, loss.Fixes...)
	}
	return append(fixes, CommonFixes(rd.spec, lossMetric, g)...)
}

// graceCovering returns a round grace period that exceeds a delay by at least a tenth.
func graceCovering(delay time.Duration) time.Duration {
	delay += delay / 10
	step := time.Minute
	switch {
	case delay < 5*time.Second:
		step = time.Second
	case delay < time.Minute:
		step = 5 * time.Second
	}
	return delay.Truncate(step) + step
}
