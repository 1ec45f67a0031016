package plot

import (
	"cmp"
	"image/color"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A lead chart is the chart on the first screen of a result's report. It shows only the series that
// reveal the main problem, and marks the faults and the recovery.

// WritesLeadChart plots produced against acknowledged records. It returns nil if the result has no
// such series.
func WritesLeadChart(set *result.Set) *Figure {
	return shortfallChart(set, "Produced and acknowledged records", "records/s", "writes recover",
		earliestEndOfLongestStall(set), writeLines(set))
}

// RequestsLeadChart plots sent against answered requests. It returns nil if the result has no such
// series.
func RequestsLeadChart(set *result.Set) *Figure {
	return shortfallChart(set, "Sent and answered requests", "requests/s", "requests recover", 0,
		requestLines(set))
}

// WrongResultsLeadChart plots the rate of wrong results that reach users. It returns nil if the result
// has no such series.
func WrongResultsLeadChart(set *result.Set) *Figure {
	return newLeadChart(set, "requests/s", wrongResultsLine(set)).toLeadFigure(set, "Wrong results that reach users")
}

// shortfallChart plots an offered rate and a served rate, in this order, and marks the time from
// which the served rate keeps up again. A recovery before minFullRecoverySeconds is marked as partial.
func shortfallChart(
	set *result.Set,
	title, unit, recoveryLabel string,
	minFullRecoverySeconds float64,
	lines []ChartLine,
) *Figure {
	offered := lines[0].TimeSeries
	served := lines[1].TimeSeries
	ch := newLeadChart(set, unit, lines...)
	if offered == nil || served == nil {
		return ch.toLeadFigure(set, title)
	}
	at, found := shortfallEnd(offered, served, set.About.Duration.Seconds())
	if found && len(set.About.Faults) > 0 {
		if at < minFullRecoverySeconds {
			ch.addEvent(at, "most "+recoveryLabel, green)
			at, found = smallShortfallEnd(offered, served, minFullRecoverySeconds, set.About.Duration.Seconds())
			recoveryLabel = "all " + recoveryLabel
		}
		if found {
			ch.addEvent(at, recoveryLabel, green)
		}
	}
	// Cut off the spike after a stall, because it would flatten the shortfall.
	ch.yLimit = 1.6 * maxOrZero(offered.MeanValues)
	f := ch.toLeadFigure(set, title)
	if f != nil {
		f.ShowsOnlyInput = !hasVisibleShortfall(offered, served)
	}
	if peak := maxOrZero(served.MeanValues); f != nil && peak > ch.yLimit*yAxisHeadroomFactor {
		f.HTMLCaption = "After the stall, the rate briefly reaches " +
			formatChartValue(format.RoundSignificant(peak, 2), unit) + ", which is above the top of the chart."
	}
	return f
}

// earliestEndOfLongestStall returns a time in seconds at which the longest write stall is certain to
// be in progress or still to come. It leaves a margin of one sample of the time series.
func earliestEndOfLongestStall(set *result.Set) float64 {
	m, found := set.Metric(metricname.ProduceStall)
	if !found || len(set.About.Faults) == 0 || !(m.Mean > 0) {
		return 0
	}
	first := slices.MinFunc(set.About.Faults, func(a, b result.Fault) int { return cmp.Compare(a.At, b.At) })
	return first.At.Seconds() + m.Mean - set.Grid.Step.Seconds()
}

// negligibleFraction is the largest shortfall, as a fraction of the offered rate, that counts as none.
const negligibleFraction = 0.005

// smallShortfallEnd returns the end of the shortfall that is in progress at fromSeconds, however small
// it is. It returns false if there is none, or if it lasts until the load ends.
func smallShortfallEnd(
	offered, served *TimeSeries,
	fromSeconds, loadEndSeconds float64,
) (atSeconds float64, found bool) {
	start, _ := slices.BinarySearch(offered.TimesSeconds, fromSeconds)
	for i := start; i < min(len(offered.MeanValues), len(served.MeanValues)) &&
		offered.TimesSeconds[i] < loadEndSeconds; i++ {
		if offered.MeanValues[i]-served.MeanValues[i] <= negligibleFraction*offered.MeanValues[i] {
			return offered.TimesSeconds[i], i > start
		}
	}
	return 0, false
}

// shortfallEnd returns the first time after the last substantial shortfall at which served keeps up
// with offered. It returns false if there is no shortfall, or if it lasts until the load ends.
func shortfallEnd(offered, served *TimeSeries, loadEndSeconds float64) (atSeconds float64, found bool) {
	const (
		minFractionOfOffered = 0.05 // a smaller shortfall is hard to see, and may be noise
		minFractionOfDeepest = 0.25
	)
	var shortfalls []float64
	for i := range min(len(offered.MeanValues), len(served.MeanValues)) {
		if offered.TimesSeconds[i] < loadEndSeconds {
			shortfalls = append(shortfalls, offered.MeanValues[i]-served.MeanValues[i])
		}
	}
	deepest := maxOrZero(shortfalls)
	for i, s := range slices.Backward(shortfalls) {
		if s > minFractionOfDeepest*deepest && s > minFractionOfOffered*offered.MeanValues[i] {
			// A partial recovery is not the end.
			for i+1 < len(shortfalls) && shortfalls[i+1] > negligibleFraction*offered.MeanValues[i+1] {
				i++
			}
			return offered.TimesSeconds[min(i+1, len(shortfalls)-1)], i+1 < len(shortfalls)
		}
	}
	return 0, false
}

// LagLeadChart plots the lag of the group that label selects, as in "{group=billing}", with the limit
// of its objective. It returns nil if the result has no such series.
func LagLeadChart(set *result.Set, label string) *Figure {
	name := metricname.LagTime + label
	line := lineOf(set, name, LineLabel(name, "group"), Blue)
	if !line.hasValues() {
		return nil
	}
	line.addRangeOverRuns(set, TranslucentBlue)
	ch := newLeadChart(set, "s", line)
	peak := maxOrZero(line.MeanValues)
	if limit := visibleLagLimit(set, name, peak); limit > 0 {
		ch.Lines = append(ch.Lines, line.limitLine("objective", limit))
	}
	if at, found := CatchUpTime(set, label); found {
		ch.addEvent(at.Seconds(), "caught up", green)
	}
	f := ch.toLeadFigure(set, lagTitle)
	if worst := set.MaxOrZero(name); f != nil && set.Replications > 1 && worst > 1.2*peak {
		f.HTMLCaption = "The line is the average of all runs. The worst run reached " +
			formatChartValue(format.RoundSeconds(worst), "s") + "."
	}
	return f
}

// visibleLagLimit returns the limit of an objective on the named lag, or 0. It ignores a limit far above the peak,
// which would flatten the curve.
func visibleLagLimit(set *result.Set, name string, peak float64) float64 {
	for i := range set.Objectives {
		o := &set.Objectives[i]
		if (o.Metric == name || o.Metric == metricname.LagTime) && o.Limit > 0 && o.Limit < 3*peak {
			return o.Limit
		}
	}
	return 0
}

// DistributionLeadChart plots the distribution of a metric with the limits of its objectives. It returns nil if the
// metric is always 0 or does not vary.
func DistributionLeadChart(set *result.Set, name string) *Figure {
	if set.MeanOrZero(name) == 0 {
		return nil
	}
	f := distributionFigure(set, name)
	if f != nil {
		f.Name = "lead"
	}
	return f
}

// hasVisibleShortfall reports whether the served rate is ever noticeably below the offered rate.
func hasVisibleShortfall(offered, served *TimeSeries) bool {
	const minFractionOfPeak = 0.03
	least := minFractionOfPeak * maxOrZero(offered.MeanValues)
	for i := range min(len(offered.MeanValues), len(served.MeanValues)) {
		if offered.MeanValues[i]-served.MeanValues[i] > least {
			return true
		}
	}
	return false
}

// CatchUpTime returns the first time after its peak at which the mean lag of the group that label
// selects exceeds its usual level by less than 5 % of that peak, and then stays closer to that level for a 24th of
// the run. It returns false if there is no such time, if the lag never exceeds a second, if it keeps coming back, if
// faults occur at random times, or if the backlog never drained because it was lost with its cluster.
func CatchUpTime(set *result.Set, label string) (at time.Duration, found bool) {
	lag, found := set.SeriesByName(metricname.LagTime + label)
	if !found || len(set.About.Random) > 0 || IsStranded(set, label) {
		return 0, false
	}
	peak := maxOrZero(lag.Mean)
	drain, hasDrain := set.Metric(metricname.LagDrain + label)
	if peak < 1 || (label != "" && hasDrain && len(result.DropNaN(drain.PerRunValues("value"))) == 0) {
		return 0, false
	}

	usual := usualLag(set, lag.Mean, peak)
	normal := usual + float64(0.05*peak)
	halfway := (usual + peak) / 2

	relapses := 0
	top := slices.Index(lag.Mean, peak)
	for i := top; i < len(lag.Mean) && relapses < 2; i++ {
		if i > top && lag.Mean[i] > halfway && lag.Mean[i-1] <= halfway {
			relapses++
		}
		next := lag.Mean[i:min(len(lag.Mean), i+1+len(lag.Mean)/24)]
		if !(lag.Mean[i] < normal) || maxOrZero(next) > halfway {
			continue
		}
		i = endOfDecline(lag.Mean, i)
		if set.Plane == modelname.Flow { // Each value of the flow model is the maximum over the preceding interval.
			return catchUpTimeInInterval(set, label, set.Grid.At(i-1)), true
		}
		return set.Grid.At(i), true
	}
	return 0, false
}

// usualLag returns the median lag in the 24th of the run before the first fault. An autoscaled group can lag by
// seconds all day. It returns 0 without a fault, or if the group was already far behind.
func usualLag(set *result.Set, lag []float64, peak float64) float64 {
	const maxUsualSeconds = 60 // a judgement call
	if len(set.About.Faults) == 0 {
		return 0
	}
	end := 0
	hasBegun := func(f result.Fault) bool { return f.At <= set.Grid.At(end) }
	for end < len(lag) && !slices.ContainsFunc(set.About.Faults, hasBegun) {
		end++
	}

	before := result.DropNaN(lag[max(0, end-1-len(lag)/24):end])
	if usual := stats.Median(before); usual < min(peak/2, maxUsualSeconds) {
		return usual
	}
	return 0
}

// IsStranded reports whether the group that label selects stops permanently with a lost cluster, so
// that it never catches up.
func IsStranded(set *result.Set, label string) bool {
	for _, g := range set.About.StrandedGroups {
		if metricname.OfGroup(g.Name) == label {
			return true
		}
	}
	return false
}

// catchUpTimeInInterval returns when a group caught up within the interval of the time series that ends at end. It is
// the time of the peak lag plus the drain time of the same run if that lies in the interval, and otherwise end. The
// sum alone is not enough, because the drain time starts at the largest backlog, which can precede the peak lag.
func catchUpTimeInInterval(set *result.Set, label string, end time.Duration) time.Duration {
	peak := PeakLagWait(set, label)
	drain, found := set.Metric(metricname.LagDrain + label)
	if peak == nil || !found {
		return end
	}
	if byRun := drain.PerRunValues("value"); peak.Run >= 1 && peak.Run <= len(byRun) {
		if at := peak.At + byRun[peak.Run-1]; at > (end-set.Grid.Step).Seconds() && at < end.Seconds() {
			return time.Duration(at * float64(time.Second))
		}
	}
	return end
}

// PeakLagWait returns the wait that a result stores for the peak lag of the group that label selects, or nil.
func PeakLagWait(set *result.Set, label string) *wait.Wait {
	for i := range set.Waits {
		if w := &set.Waits[i]; w.Metric == metricname.LagTime+label && w.Statistic == wait.Max {
			return w
		}
	}
	return nil
}

// endOfDecline returns the first index from i at which a lag in seconds is below five minutes or stops
// falling. After a lag of many hours, 5 % of the peak is still a large backlog.
func endOfDecline(lag []float64, i int) int {
	const largeLagSeconds = 300
	for i+1 < len(lag) && lag[i] > largeLagSeconds && lag[i+1] < lag[i] {
		i++
	}
	return i
}

// newLeadChart returns a time chart that also labels the end of a single fault.
func newLeadChart(set *result.Set, unit string, lines ...ChartLine) *TimeChart {
	ch := NewTimeChart(&set.About, unit, lines...)
	if faults := set.About.Faults; len(faults) == 1 && faults[0].Until > faults[0].At {
		ch.Markers = append(ch.Markers, instantMarker(faults[0].Until.Seconds(), "fault ends", violet))
	}
	return ch
}

// addEvent marks an event, and includes its time in the label.
func (ch *TimeChart) addEvent(atSeconds float64, label string, colour color.NRGBA) {
	ch.Markers = append(ch.Markers, instantMarker(atSeconds, label+" at "+ch.XAxis.formatTime(atSeconds), colour))
}

func (ch *TimeChart) toLeadFigure(set *result.Set, title string) *Figure {
	return ch.ToFigure("lead", title, subtitleOf(set))
}
