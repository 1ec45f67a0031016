package tally

import (
	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// addWindowMetrics adds the metrics of the groups with windows, in total and per group.
func (c *Counts) addWindowMetrics(l *metricValueList) {
	l.addWindowCounts("", c.Groups)
	for i := range c.Groups {
		if c.Spec.Groups[i].Windows != nil {
			l.addWindowCounts(metricname.OfGroup(c.Spec.Groups[i].Name), c.Groups[i:i+1])
		}
	}
}

// addWindowCounts adds the window metrics, summed over the given groups.
func (l *metricValueList) addWindowCounts(label string, groups []Group) {
	var sum aggregation.Counts
	isObserved := false
	for i := range groups {
		w := groups[i].Windows
		if w == nil {
			continue
		}
		isObserved = true
		sum.HasDetails = w.HasDetails
		sum.Total += w.Total
		sum.Wrong += w.Wrong
		sum.Missing += w.Missing
		sum.LateRecords += w.LateRecords
		sum.NoStop += w.NoStop
		sum.StateBytes += w.StateBytes
		sum.DeduplicationBytes += w.DeduplicationBytes
		for cause, n := range w.WrongByCause {
			sum.WrongByCause[cause] += n
		}
		sum.Delay.Merge(&w.Delay)
	}
	l.addOptionalValue(metricname.WindowsTotal, label, float64(sum.Total), isObserved)
	l.addOptionalValue(metricname.WindowsWrong, label, float64(sum.Wrong), isObserved)
	for cause, n := range sum.WrongByCause {
		l.addOptionalValue("windows.wrong."+aggregation.Cause(cause).String(), label, float64(n), sum.HasDetails)
	}
	l.addOptionalValue(metricname.WindowsMissing, label, float64(sum.Missing), isObserved)
	l.addOptionalValue(metricname.WindowsNoStop, label, float64(sum.NoStop), sum.HasDetails)
	l.addOptionalValue(metricname.RecordsLate, label, float64(sum.LateRecords), isObserved)
	l.addOptionalValue(metricname.WindowsState, label, float64(sum.StateBytes), sum.HasDetails)
	l.addOptionalValue(metricname.WindowsStateDeduplication, label, float64(sum.DeduplicationBytes), sum.HasDetails)
	l.addDistribution(metricname.WindowsDelay, label, &sum.Delay)
}
