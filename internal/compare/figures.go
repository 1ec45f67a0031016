package compare

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// An Estimator is the way in which a figure combines the runs of a result.
type Estimator string

// The estimators.
const (
	Mean      Estimator = "mean"
	Highest   Estimator = "highest"
	Pooled    Estimator = "pooled" // a share or a percentile of the records of all runs
	MedianRun Estimator = "median" // only for a regression that the reported figures do not show
)

// peakGauges lists the gauges of which a report shows the highest run.
var peakGauges = []string{
	metricname.ProduceStall, metricname.LeaderlessTime, metricname.LagDrain, metricname.RebalancePause,
	metricname.NodesWait, metricname.DiskUsed, metricname.LossBoundAcked, metricname.TombstonesOverrun,
	metricname.RPORecords, metricname.RPOAcked, metricname.RPONoMirror, metricname.RPOTime,
	metricname.RTOProducers, metricname.RTOConsumers,
}

// percentiles has the quantile of each statistic that is a percentile.
var percentiles = map[string]float64{"p50": 0.5, "p99": 0.99}

func estimatorOf(m *result.Metric, statistic string) Estimator {
	switch {
	case statistic == "max", slices.Contains(peakGauges, result.BaseName(m.Name)):
		return Highest
	case percentiles[statistic] > 0, m.Kind == result.Ratio, m.Unit == "nines":
		return Pooled
	}
	return Mean
}

// ReportedFigure returns the figure that the report of a result shows for a metric, or NaN. statistic is as in
// Row.Statistic.
func ReportedFigure(set *result.Set, metric, statistic string) result.Figure {
	if m, found := set.Metric(metric); found {
		return reportedEstimate(set, m, statistic).Value
	}
	return result.UnknownFigure()
}

func reportedEstimate(set *result.Set, m *result.Metric, statistic string) Estimate {
	e := set.EstimateMean(m)
	isBound := m.Bound
	if estimatorOf(m, statistic) == Highest {
		e = set.EstimateMax(m)
		isBound = false
	} else if q, found := percentiles[statistic]; found {
		e.Value = m.StoredQuantile(q)
		e.CI95 = result.UnknownInterval() // It would need the histograms of the runs, which are not stored.
	}

	return newEstimate(e.Value, e.CI95, e.RunCount, isBound)
}
