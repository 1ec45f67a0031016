package render

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// summarizeLag returns a summary line with the peak consumer lag, when it occurred, and how soon
// the consumers caught up.
func summarizeLag(set *result.Set) []summaryLine {
	lag := metricMax(set, "lag.time")
	if _, hasLag := set.Metric("lag.time"); !hasLag || lag == 0 {
		return nil
	}
	if lag < minNoticeableSeconds {
		return []summaryLine{{label: "Consumers", text: "never a second behind" + outageNote(set, lag)}}
	}
	text, label := "lagged by up to "+formatRounded(lag, "s"), worstGroupLabel(set)
	peak, known := peakTime(set, "lag.time"+label)
	if known {
		text += " at " + formatPeakTime(set, peak)
	}
	if drain := metricMax(set, "lag.drain"); drain >= minNoticeableSeconds/10. {
		// lag.drain is measured from the peak of the backlog. The time lag peaks later, when the
		// last record of that backlog is processed.
		backlog, found := peakTime(set, "lag.records"+label)
		gap, slack := peak-backlog, 3*set.Grid.Step
		if known && found && gap > max(slack, 10*time.Second) && (gap-slack).Seconds() <= lag { // a larger gap means two separate lag episodes
			text += "; the backlog peaked at " + formatPeakTime(set, backlog) + " and was gone " + formatRounded(drain, "s") + " later"
		} else {
			text += "; caught up within " + formatRounded(drain, "s")
		}
	}
	return []summaryLine{{label: "Consumers", text: text + outageNote(set, lag)}}
}

// worstGroupLabel returns the label of the consumer group with the highest lag, as in
// "{group=billing}".
func worstGroupLabel(set *result.Set) string {
	groups := set.LabelledMetrics("lag.time")
	if len(groups) == 0 {
		return ""
	}
	worst := slices.MaxFunc(groups, func(a, b result.Metric) int { return cmp.Compare(metricMax(set, a.Name), metricMax(set, b.Name)) })
	_, label := result.SplitName(worst.Name)
	return label
}

// peakTime returns the time at which a metric's time series was highest. The time is unknown if
// faults occur at random times, or if the metric's maximum fell between two samples.
func peakTime(set *result.Set, name string) (at time.Duration, known bool) {
	series, found := set.SeriesByName(name)
	if !found || len(set.About.Random) > 0 || series.PeakIndex() < 0 || series.Max[series.PeakIndex()] < metricMax(set, name)/2 {
		return 0, false
	}
	at = set.Grid.At(series.PeakIndex())
	if set.Plane == "flow" { // each point holds the maximum of the preceding step
		at = max(0, at-set.Grid.Step/2)
	}
	return at, true
}

// formatPeakTime formats a time with no more precision than the resolution of the time series.
func formatPeakTime(set *result.Set, at time.Duration) string {
	if set.About.Duration < time.Hour {
		return formatRounded(at.Seconds(), "s")
	}
	return "about " + result.FormatClock(at, set.About.Duration)
}

// outageNote explains why the lag is much shorter than an outage, or returns "". Lag is the age of
// records in the log, and a record that its producer dropped, gave up on or sent elsewhere never
// reaches the log.
func outageNote(set *result.Set, lag float64) string {
	const minOutageSeconds = 60 // a normal failover is shorter
	outage := max(metricMax(set, "produce.stall"), metricMax(set, "leader.failover"))
	if outage < minOutageSeconds || outage < 2*lag {
		return ""
	}
	return "; lag counts only records that reached the log, not those dropped or sent elsewhere during the outage of " + formatRounded(outage, "s")
}
