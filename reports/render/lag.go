package render

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// reportedLagLabel returns the label of the group whose lag fails an objective, or else of the group
// with the highest lag.
func reportedLagLabel(set *result.Set) string {
	for _, o := range objectivesWithVerdict(set, result.Fail) {
		if name, labels := result.SplitMetricName(o.Metric); name == metricname.LagTime && labels != "" {
			return labels
		}
	}
	return mostLaggingGroupLabel(set)
}

func lagFinding(set *result.Set, label string) finding {
	lag := set.MaxOrZero(metricname.LagTime + label)
	group, _ := result.LabelValue(label, "group")
	details := explainLagShorterThanOutage(set, lag)
	f := finding{
		label: "Lag", clause: "consumer lag" + PrefixIfAny(" of group ", group) + " peaks at " + formatDelay(lag),
		details: details, isInTable: details == "" && group != "" && isWholeTable(groupLabels(set), maxGroupRows),
		metrics: []string{metricname.LagTime}, labels: label, style: StyleWarning,
	}

	// If the samples miss the peak, a chart of the writes shows a fault better.
	_, isPeakSampled := timeOfPeakValue(set, metricname.LagTime+label)
	if isPeakSampled || len(set.About.Faults) == 0 {
		f.chart = lagChart(label)
	}
	return f
}

func lagChart(label string) chartBuilder {
	return func(set *result.Set) *plot.Figure { return plot.LagLeadChart(set, label) }
}

func summarizeStrandedGroups(set *result.Set) []SummaryLine {
	if len(set.About.StrandedGroups) == 0 {
		return nil
	}
	return []SummaryLine{{Label: "Stranded", Text: describeStrandedGroups(&set.About), Style: StyleError}}
}

// describeStrandedGroups names the groups that depend on a lost cluster, with one clause for each cluster.
func describeStrandedGroups(about *result.About) string {
	var clauses []string
	for rest := slices.Clone(about.StrandedGroups); len(rest) > 0; {
		first := rest[0]
		names := []string{}
		rest = slices.DeleteFunc(rest, func(g scenario.StrandedGroup) bool {
			if g.Cluster == first.Cluster {
				names = append(names, g.Name)
			}
			return g.Cluster == first.Cluster
		})
		clauses = append(clauses, format.Names("group", names)+" stopped permanently with "+
			cmp.Or(PrefixIfAny("cluster ", first.Cluster), "the cluster")+" at "+about.Clock().Format(first.At))
	}
	return strings.Join(clauses, "; ") + ". Lag excludes the records that a stranded group misses"
}

// mostLaggingGroupLabel returns the label of the consumer group with the highest lag, as in
// "{group=billing}".
func mostLaggingGroupLabel(set *result.Set) string {
	groups := set.LabelledMetrics(metricname.LagTime)
	if len(groups) == 0 {
		return ""
	}
	worst := slices.MaxFunc(groups, func(a, b result.Metric) int {
		return cmp.Compare(set.MaxOrZero(a.Name), set.MaxOrZero(b.Name))
	})
	_, label := result.SplitMetricName(worst.Name)
	return label
}

// timeOfPeakLag returns the measured time of a group's peak lag, or else the time that its time series shows. The time
// is unknown if faults occur at random times.
func timeOfPeakLag(set *result.Set, label string) (at time.Duration, known bool) {
	if c := lagOfWindow(set, label); c != nil {
		return time.Duration(float64(c.PeakAt) * float64(time.Second)), true
	}
	if w := plot.PeakLagWait(set, label); w != nil && len(set.About.Random) == 0 {
		_, at = w.Period()
		return at, true
	}
	return timeOfPeakValue(set, metricname.LagTime+label)
}

// lagOfWindow returns the lag of a group in the batch model if that has replaced the flow model's peak, or nil.
func lagOfWindow(set *result.Set, label string) *result.Curve {
	f := set.BatchCheck.FigureOf(metricname.LagTime, wait.Max)
	for i := 0; f != nil && f.IsFarHigher && i < len(f.Curves); i++ {
		if f.Curves[i].Name == metricname.LagTime+label {
			return &f.Curves[i]
		}
	}
	return nil
}

// timeOfPeakValue returns the time at which a metric's time series was highest. The time is unknown if
// faults occur at random times, or if the metric's maximum fell between two samples.
func timeOfPeakValue(set *result.Set, name string) (at time.Duration, known bool) {
	series, found := set.SeriesByName(name)
	if !found || len(set.About.Random) > 0 || series.PeakIndex() < 0 {
		return 0, false
	}
	if peak := set.MaxOrZero(name); series.Max[series.PeakIndex()] < max(0.9*peak-set.Grid.Step.Seconds(), peak/2) {
		return 0, false // The samples missed the peak.
	}
	at = set.Grid.At(series.PeakIndex())
	// Use the middle of the preceding interval, because each flow model value is the maximum over that interval.
	if set.Plane == modelname.Flow {
		at = max(0, at-set.Grid.Step/2)
	}
	return at, true
}

// explainLagShorterThanOutage returns a sentence if consumer lag is much shorter than an outage with failed sends, and
// otherwise "". Lag measures only the age of records in the partition log, which failed sends never reach.
func explainLagShorterThanOutage(set *result.Set, lag float64) string {
	const minOutageSeconds = 60 // Ignore shorter outages, because a normal leader failover takes less than a minute.
	outage := max(set.MaxOrZero(metricname.ProduceStall), set.MaxOrZero(metricname.LeaderFailover))
	if outage < minOutageSeconds || outage < 2*lag ||
		set.MeanOrZero(metricname.RecordsLostBuffer)+set.MeanOrZero(metricname.RecordsLostExpired) == 0 {
		return ""
	}
	return "Lag excludes failed sends, which never reach the log."
}

// peakLagTimeSuffix returns a phrase such as " at 12:01", or "" if the peak has no time on a clock.
func peakLagTimeSuffix(set *result.Set, label string) string {
	peak, isKnown := timeOfPeakLag(set, label)
	if clock := set.About.Clock(); isKnown && (clock.HasTimeOfDay || clock.RunLength >= time.Hour) {
		return " at " + clock.Format(peak)
	}
	return ""
}
