package render

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// lagInWords says how far consumers lagged, when, and how soon they caught up.
func lagInWords(set *result.Set) []statement {
	lag := worstOf(set, "lag.time")
	if _, read := set.Metric("lag.time"); !read || lag == 0 {
		return nil
	}
	if lag < noticed {
		return []statement{{lead: "Consumers", words: "never a second behind" + outageNote(set, lag)}}
	}
	words, label := "lagged by up to "+rough(lag, "s"), worstGroupLabel(set)
	peak, known := peakOf(set, "lag.time"+label)
	if known {
		words += " at " + timeOfPeak(set, peak)
	}
	if drain := worstOf(set, "lag.drain"); drain >= noticed/10. {
		// lag.drain counts from the largest backlog. Its last record is processed, and the age peaks, only later.
		backlog, found := peakOf(set, "lag.records"+label)
		gap, slack := peak-backlog, 3*set.Grid.Step
		if known && found && gap > max(slack, 10*time.Second) && (gap-slack).Seconds() <= lag { // a larger gap is between two episodes
			words += "; the backlog peaked at " + timeOfPeak(set, backlog) + " and was gone " + rough(drain, "s") + " later"
		} else {
			words += "; caught up within " + rough(drain, "s")
		}
	}
	return []statement{{lead: "Consumers", words: words + outageNote(set, lag)}}
}

// worstGroupLabel is the label of the group that lagged most, as in "{group=billing}".
func worstGroupLabel(set *result.Set) string {
	groups := set.Labelled("lag.time")
	if len(groups) == 0 {
		return ""
	}
	worst := slices.MaxFunc(groups, func(a, b result.Metric) int { return cmp.Compare(worstOf(set, a.Name), worstOf(set, b.Name)) })
	_, label := result.SplitName(worst.Name)
	return label
}

// peakOf is when the time series of a metric was highest. The time is not known if faults come at random, or if
// the metric's maximum fell between two samples.
func peakOf(set *result.Set, name string) (at time.Duration, known bool) {
	line, found := set.SeriesNamed(name)
	if !found || len(set.About.Random) > 0 || line.Worst() < 0 || line.Max[line.Worst()] < worstOf(set, name)/2 {
		return 0, false
	}
	at = set.Grid.At(line.Worst())
	if set.Plane == "flow" { // a point holds the maximum of the step before it
		at = max(0, at-set.Grid.Step/2)
	}
	return at, true
}

// timeOfPeak writes a time no more precisely than the time series resolves it.
func timeOfPeak(set *result.Set, at time.Duration) string {
	if set.About.Duration < time.Hour {
		return rough(at.Seconds(), "s")
	}
	return "about " + result.Clock(at, set.About.Duration)
}

// outageNote explains a lag that is much shorter than an outage, or returns "". Lag is the age of records in the
// log, and a record that its producer dropped, gave up or sent elsewhere never gets there.
func outageNote(set *result.Set, lag float64) string {
	const long = 60 // seconds; a normal failover takes less
	outage := max(worstOf(set, "produce.stall"), worstOf(set, "leader.failover"))
	if outage < long || outage < 2*lag {
		return ""
	}
	return "; lag counts only records that reached the log, not those dropped or sent elsewhere during the outage of " + rough(outage, "s")
}
