package rerun

import (
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A Run is one run of a result.
type Run struct {
	Set   *result.Set
	Index int // from 0
}

// A Measure selects one figure of each run.
type Measure struct {
	Metric string // with its labels
	// Statistic selects the figure of a distribution. For other metrics, Max stands for the worst run and
	// anything else for the mean of the runs.
	Statistic wait.Statistic
}

// MeasureOf returns the measure of a metric. A distribution has the given statistic, or by default its
// maximum. A time has its worst run, and any other metric its mean.
func MeasureOf(metric string, statistic wait.Statistic) Measure {
	m := Measure{metric, wait.Mean}
	switch entry := m.Definition(); {
	case entry.Kind == scenario.DistributionMetric && statistic != 0:
		m.Statistic = statistic
	case entry.Kind == scenario.DistributionMetric, entry.Unit == "s":
		m.Statistic = wait.Max
	}
	return m
}

// Name returns the metric without its labels.
func (m Measure) Name() string { return result.BaseName(m.Metric) }

// Definition returns the metric's entry in the catalogue of metrics.
func (m Measure) Definition() scenario.Metric {
	entry, _ := scenario.MetricByName(m.Name())
	return entry
}

// StatisticName returns "max", "mean" or a percentile such as "p99".
func (m Measure) StatisticName() string { return m.Statistic.String() }

// In returns the figure of a run, or NaN if it has none. Like an objective, a lag without labels refers to
// the worst group. An unfinished reassignment has its projected duration, or else the time that it has taken.
func (m Measure) In(run Run) float64 {
	metric, found := run.Set.Metric(m.Metric)
	if !found {
		if m.Definition().Kind == scenario.CountMetric {
			return 0
		}
		return math.NaN()
	}

	figure := m.valueOf(metric, run)
	if math.IsNaN(figure) && m.Name() == metricname.ReassignTime && metric.Unfinished.Runs > 0 {
		figure = metric.Unfinished.MinElapsedSeconds
		if run.Set.Reassignment != nil {
			figure = max(figure, run.Set.Reassignment.ProjectedSeconds)
		}
	}

	if m.Statistic != wait.Max && strings.HasPrefix(m.Metric, "lag.") {
		groups := run.Set.LabelledMetrics(m.Metric)
		for i := range groups {
			if value := m.valueOf(&groups[i], run); value > figure {
				figure = value
			}
		}
	}
	return figure
}

// InOrZero is like In, but returns 0 for a run without a figure.
func (m Measure) InOrZero(run Run) float64 {
	if figure := m.In(run); !math.IsNaN(figure) {
		return figure
	}
	return 0
}

func (m Measure) valueOf(metric *result.Metric, run Run) float64 {
	values := run.Set.Values(metric)
	if metric.Kind == result.Distribution {
		values = metric.PerRunValues(m.StatisticName())
		if values == nil { // Only all runs together have other percentiles.
			return run.Set.EstimateQuantile(metric, float64(m.Statistic)).Value
		}
	}
	if run.Index >= len(values) {
		return math.NaN()
	}
	return values[run.Index]
}

// A scale converts the figures of a metric in which more is better, so that less is.
type scale uint8

const (
	unchanged  scale = iota
	complement       // of a ratio
	fromNines
	reciprocal
)

// A Limit is an objective in the form of an upper bound on a shortfall, which is 0 at best.
type Limit struct {
	Measure
	Bound float64
	// AppliesToEachRun is false if the bound applies to the mean of the runs.
	AppliesToEachRun bool

	scale scale
}

// LimitOf converts an objective. It returns false for one that is not a bound on a metric.
func LimitOf(o *scenario.Objective) (Limit, bool) {
	l := Limit{Measure: MeasureOf(o.Metric, wait.StatisticOf(o))}
	op := o.Op
	value := o.Value
	definition := l.Definition()
	isDistribution := definition.Kind == scenario.DistributionMetric

	switch o.Aggregate {
	case scenario.AggregateProbability: // The inner condition describes a bad run.
		op = scenario.OpGreaterEqual
		value = o.InnerValue
		l.AppliesToEachRun = true
		if o.InnerOp.IsLowerLimit() {
			op = scenario.OpLessEqual
		}
	case scenario.AggregateMax, scenario.AggregateMin:
		l.AppliesToEachRun = true
	case scenario.AggregateQuantile:
		l.AppliesToEachRun = !isDistribution
	case scenario.AggregateNone, scenario.AggregateMean, scenario.AggregateMedian:
	}

	isUpperBound := op.IsUpperLimit() || (op == scenario.OpEqual && value == 0)
	switch {
	case o.Alert != nil, !scenario.IsOfOwnRuns(o.Metric):
		return l, false
	case isUpperBound:
	case definition.Unit == "ratio":
		l.scale = complement
	case definition.Unit == "nines":
		l.scale = fromNines
	case isDistribution || op == scenario.OpEqual || op == scenario.OpNotEqual || value <= 0:
		return l, false
	default:
		l.scale = reciprocal
	}

	l.Bound = l.convert(value)
	if (op == scenario.OpLess || op == scenario.OpGreater) && l.Bound > 0 {
		l.Bound = math.Nextafter(l.Bound, 0)
	}
	return l, true
}

// FailedLimit returns the limit of the objective that a subject fails, if there is one.
func FailedLimit(spec *scenario.Spec, subject *result.Subject) (Limit, bool) {
	if subject.Objective < 0 || subject.IsWithinLimit {
		return Limit{}, false
	}
	return LimitOf(&spec.Objectives[subject.Objective])
}

// Shortfall returns the figure of a run on the scale of Bound, or NaN if it has none.
func (l *Limit) Shortfall(run Run) float64 {
	figure := l.In(run)
	if math.IsNaN(figure) && l.Name() == metricname.DiskFullAfter { // No disk filled up.
		return 0
	}
	return l.convert(figure)
}

func (l *Limit) convert(figure float64) float64 {
	switch l.scale {
	case complement:
		return 1 - figure
	case fromNines:
		return math.Pow(10, -figure)
	case reciprocal:
		return 1 / figure
	case unchanged:
	}
	return figure
}

// NarrowedTo returns the limit for only the group, topic or producer of another metric. It returns the limit
// itself if that has labels, or if the result has no such figure.
func (l *Limit) NarrowedTo(metric string, set *result.Set) Limit {
	narrowed := *l
	_, labels := result.SplitMetricName(metric)
	if _, found := set.Metric(l.Metric + labels); found {
		narrowed.Metric += labels
	}
	return narrowed
}
