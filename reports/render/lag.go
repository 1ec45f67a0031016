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

// summarizeLag returns a summary line with the peak consumer lag, and one on the groups that never read again.
func summarizeLag(set *result.Set) []SummaryLine {
	lines := summarizePeakLag(set)
	if len(set.About.StrandedGroups) == 0 {
		return lines
	}
	if len(lines) > 0 && set.MaxOrZero(metricname.LagTime) < minNoticeableSeconds &&
		set.FindOmission(metricname.LagTime) == nil {
		lines[0].Text = "lag stayed below 1 s while the groups were reading"
	}
	return append(lines, summarizeStrandedGroups(set)...)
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

// summarizePeakLag returns a summary line with the peak consumer lag, when it occurred, and when
// the consumers caught up.
func summarizePeakLag(set *result.Set) []SummaryLine {
	lag := set.MaxOrZero(metricname.LagTime)
	if _, hasLag := set.Metric(metricname.LagTime); !hasLag || lag == 0 {
		return nil
	}
	if lag < minNoticeableSeconds {
		if o := set.FindOmission(metricname.LagTime); o != nil {
			return []SummaryLine{{Label: "Consumers", Text: "lag is unknown, because " + o.Reason, Style: StyleWarning}}
		}
		return []SummaryLine{{Label: "Consumers", Text: "lag stayed below 1 s" + lagShorterThanOutageNote(set, lag)}}
	}
	label := mostLaggingGroupLabel(set)
	group, _ := result.LabelValue(label, "group")
	text := "lag" + PrefixIfAny(" of group ", group) + " reached " + format.RoundedQuantity(lag, "s")
	if peak, known := timeOfPeakLag(set, label); known {
		text += describePeakTime(set, peak, plot.PeakLagWait(set, label) != nil)
	}
	if at, found := catchUpTime(set, label); found {
		text += "; the group caught up at " + formatSampledTime(set, at)
	} else if drain := catchUpSeconds(set, label); drain >= minNoticeableSeconds/10. {
		text += "; clearing most of the backlog took " + format.RoundedQuantity(drain, "s")
	}
	return []SummaryLine{{Label: "Consumers", Text: text + lagShorterThanOutageNote(set, lag)}}
}

// catchUpSeconds returns the longest time that the consumer group with the given label took to catch
// up. If the result has no such metric per group, it returns the longest time of any group.
func catchUpSeconds(set *result.Set, label string) float64 {
	if plot.IsStranded(set, label) {
		return 0
	}
	if _, found := set.Metric(metricname.LagDrain + label); !found {
		label = ""
	}
	return set.MaxOrZero(metricname.LagDrain + label)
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

// formatSampledTime formats a time that was found in a time series. It is approximate in a long run, whose time series
// have a coarse resolution.
func formatSampledTime(set *result.Set, at time.Duration) string {
	clock := set.About.Clock()
	if clock.RunLength >= time.Hour {
		return "about " + clock.Format(at)
	}
	return clock.Format(at)
}

// describePeakTime returns a suffix such as " at 09:48" or " (211 s into the run)".
func describePeakTime(set *result.Set, at time.Duration, isMeasured bool) string {
	text := set.About.Clock().Format(at)
	if !isMeasured {
		text = formatSampledTime(set, at)
	}
	if strings.Contains(text, ":") {
		return " at " + text
	}
	return " (" + text + " into the run)" // Without a clock time, "at 211 s" could be mistaken for a lag.
}

// catchUpTime returns the time at which the lag chart marks that a consumer group has caught up. It
// returns false unless the samples show the peak lag before that time.
func catchUpTime(set *result.Set, label string) (time.Duration, bool) {
	if lagOfWindow(set, label) != nil { // The window may end before the recovery.
		return 0, false
	}
	_, isPeakSampled := timeOfPeakValue(set, metricname.LagTime+label)
	peak, _ := timeOfPeakLag(set, label)
	at, found := plot.CatchUpTime(set, label)
	return at, isPeakSampled && found && at >= peak && !hasEndlessLag(set, label) && !hasLaterBacklog(set, label, peak)
}

// hasLaterBacklog reports whether the mean lag is low after the peak of the worst run, and is highest only later. The
// chart then marks the end of another backlog.
func hasLaterBacklog(set *result.Set, label string, peak time.Duration) bool {
	lag, _ := set.SeriesByName(metricname.LagTime + label)
	highest := slices.Max(append(result.DropNaN(lag.Mean), 0))
	for i := range slices.Index(lag.Mean, highest) {
		if set.Grid.At(i) > peak && lag.Mean[i] < highest/2 {
			return true
		}
	}
	return false
}

// hasEndlessLag reports whether the lag of a group peaks only because the load ends.
func hasEndlessLag(set *result.Set, label string) bool {
	return set.Continuation.EndlessProblemOf("", metricname.LagTime+label) != nil
}

// lagShorterThanOutageNote returns a note that explains why consumer lag is much shorter than an
// outage, or "" if it is not or if no record was dropped. Lag measures only the age of records in the
// partition log, which dropped records never reach.
func lagShorterThanOutageNote(set *result.Set, lag float64) string {
	const minOutageSeconds = 60 // Ignore shorter outages, because a normal leader failover takes less than a minute.
	outage := max(set.MaxOrZero(metricname.ProduceStall), set.MaxOrZero(metricname.LeaderFailover))
	if outage < minOutageSeconds || outage < 2*lag ||
		set.MeanOrZero(metricname.RecordsLostBuffer)+set.MeanOrZero(metricname.RecordsLostExpired) == 0 {
		return ""
	}
	return ". Lag excludes records that producers failed to write"
}

// peakLagTimeSuffix returns a phrase such as " at 12:01", or "" if the peak has no time on a clock.
func peakLagTimeSuffix(set *result.Set, label string) string {
	peak, isKnown := timeOfPeakLag(set, label)
	if clock := set.About.Clock(); isKnown && (clock.HasTimeOfDay || clock.RunLength >= time.Hour) {
		return " at " + clock.Format(peak)
	}
	return ""
}
