package objectives

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// WithDecidingFigures returns the result that a report shows. It has the batch model's figures wherever they have
// decided an objective, or are far higher than the flow model's. The stored metrics stay those of the flow model's
// runs, because only those can be repeated and paired.
func WithDecidingFigures(set *result.Set) *result.Set {
	return withBatchFigures(set, func(f *result.BatchFigure) bool {
		return f.IsFarHigher || slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool {
			isLimited := o.Metric == f.Metric
			if name, label := result.SplitMetricName(o.Metric); isMoreBetter(name) {
				isLimited = slices.Contains(lossesOfShare(name), strings.TrimSuffix(f.Metric, label))
			}
			return isLimited && (o.Observed == f.Max() || o.Basis == result.ByBatchModel)
		})
	})
}

// WithPeakFigures returns two results for a comparison. Both have the batch model's figure wherever the peak window of
// one has twice the figure of the other. A smaller difference between two single runs may be chance.
func WithPeakFigures(a, b *result.Set) (shownA, shownB *result.Set) {
	doubled := slices.Concat(doubledAtPeak(a, b), doubledAtPeak(b, a))
	isShown := func(f *result.BatchFigure) bool {
		return f.IsFarHigher && slices.ContainsFunc(doubled, func(d *result.BatchFigure) bool {
			return d.Metric == f.Metric && d.Statistic == f.Statistic
		})
	}
	return withBatchFigures(a, isShown), withBatchFigures(b, isShown)
}

// doubledAtPeak returns the figures of a result's peak window that are over twice those of another result.
func doubledAtPeak(set, other *result.Set) (doubled []*result.BatchFigure) {
	if set.BatchCheck == nil {
		return nil
	}

	other = WithDecidingFigures(other)
	for i := range set.BatchCheck.Figures {
		f := &set.BatchCheck.Figures[i]
		m, found := other.Metric(f.Metric)
		if !found {
			continue
		}

		// A result does not store a peak that is only trivially above the flow model's figure.
		highest := highestRun(m, f) + TrivialDifference(f.Metric, f.Statistic)
		if f.AtPeak > safeFactor*highest {
			doubled = append(doubled, f)
		}
	}
	return doubled
}

// highestRun returns the largest of the values that a figure replaces, or 0.
func highestRun(m *result.Metric, f *result.BatchFigure) float64 {
	return slices.Max(append(result.DropNaN(m.PerRunValues(statisticOf(m, f))), 0))
}

func withBatchFigures(set *result.Set, isShown func(*result.BatchFigure) bool) *result.Set {
	shown := set
	for i := 0; set.BatchCheck != nil && i < len(set.BatchCheck.Figures); i++ {
		f := &set.BatchCheck.Figures[i]
		if len(f.Runs()) == 0 || !isShown(f) {
			continue
		}

		if shown == set {
			shown = new(*set)
			shown.Metrics = slices.Clone(set.Metrics)
			shown.Series = slices.Clone(set.Series)
			shown.Ledger = slices.Clone(set.Ledger)
		}
		showFigure(shown, f)
	}
	return shown
}

// statisticOf returns the name of the values of a metric that a figure replaces.
func statisticOf(m *result.Metric, f *result.BatchFigure) string {
	if m.Kind == result.Distribution {
		return f.Statistic
	}
	return "value"
}

// showFigure replaces a figure, its parts and its total. Only complete windows can lower one.
func showFigure(set *result.Set, f *result.BatchFigure) {
	name, label := result.SplitMetricName(f.Metric)
	before := set.MeanOrZero(name)
	ceiling := math.Inf(1)
	if f.IsComplete && f.Statistic == wait.Max.String() {
		ceiling = f.Max()
	}

	if m, found := set.Metric(f.Metric); found {
		replaceValues(m, f, ceiling)
	}
	if total, found := set.Metric(name); found && label != "" && f.Statistic == wait.Max.String() {
		replaceValues(total, f, math.Inf(1))
	}
	parts := set.LabelledMetrics(f.Metric)
	for i := range parts {
		_, label := result.SplitMetricName(parts[i].Name)
		replaceValues(&parts[i], figureOfPart(f, f.Parts[label], highestRun(&parts[i], f) > ceiling), ceiling)
	}

	for _, c := range f.Curves {
		if series, found := set.SeriesByName(c.Name); found {
			series.Mean = overlay(series.Mean, c, ceiling)
			series.Max = overlay(series.Max, c, ceiling)
			series.Min = overlay(series.Min, result.Curve{}, ceiling)
		}
	}

	// These explain the flow model's figure.
	set.Waits = slices.DeleteFunc(slices.Clone(set.Waits), func(w wait.Wait) bool {
		return f.IsFarHigher && strings.HasPrefix(w.Metric, f.Metric) && w.Statistic.String() == f.Statistic
	})
	if IsLoss(name) {
		moveRecords(set, name, set.MeanOrZero(name)-before)
	}
}

// figureOfPart returns the figure of a topic or client that has a share of the figure in the windows. A peak outside
// them may belong to any other part, so it counts only for a part whose own figure the windows lower.
func figureOfPart(f *result.BatchFigure, share float64, isLowered bool) *result.BatchFigure {
	part := *f
	part.AtPeak *= share
	part.InWindows = scaled(f.InWindows, share)
	if f.IsSum {
		part.Outside = scaled(f.Outside, share)
	} else if !isLowered {
		part.Outside = make([]float64, len(f.Outside))
	}
	return &part
}

func scaled(values []float64, factor float64) []float64 {
	values = slices.Clone(values)
	for i := range values {
		values[i] *= factor
	}
	return values
}

// replaceValues gives a metric the batch model's figure, if that is higher or the metric exceeds a ceiling.
func replaceValues(m *result.Metric, f *result.BatchFigure, ceiling float64) {
	statistic := statisticOf(m, f)
	values := slices.Clone(m.PerRunValues(statistic))
	highest := f.Max()
	if own := highestRun(m, f); own >= highest && own <= ceiling {
		return
	}

	runs := append(f.Runs(), 0) // A part can lack any figure.
	for i := range values {
		values[i] = runs[i%max(1, len(runs)-1)]
	}
	if m.Kind != result.Distribution {
		m.SetValues(values)
		m.CI95 = result.UnknownInterval()
		return
	}

	// The copy has no histogram, because that would have the flow model's tail.
	*m = result.Metric{
		Name: m.Name, Unit: m.Unit, Kind: m.Kind, Mean: m.Mean, CI95: m.CI95,
		Quantiles: slices.Clone(m.Quantiles), Samples: slices.Clone(m.Samples),
	}
	for i := range m.Samples {
		if m.Samples[i].Name == statistic {
			m.Samples[i].Values = values
		}
	}
	if statistic == wait.Mean.String() {
		m.Mean = highest
		m.CI95 = result.UnknownInterval()
	}

	floor := 0.0
	for i := range m.Quantiles {
		q := &m.Quantiles[i]
		if wait.Statistic(q.P).String() == statistic && q.P > 0 {
			floor = highest
		}
		q.Value = min(max(q.Value, floor), ceiling)
	}
}

func overlay(values []float64, c result.Curve, ceiling float64) []float64 {
	values = slices.Clone(values)
	for i := range values {
		if k := i - c.First; k >= 0 && k < len(c.Values) {
			values[i] = max(values[i], c.Values[k])
		}
		values[i] = min(values[i], ceiling)
	}
	return values
}

// moveRecords updates the counts and the shares that follow from a loss, which has risen by some records per run.
func moveRecords(set *result.Set, loss string, records float64) {
	if records == 0 {
		return
	}
	setMean := func(m *result.Metric, mean float64) {
		m.SetValues(slices.Repeat([]float64{mean}, set.Replications))
		m.CI95 = result.UnknownInterval()
		m.Bound = false
	}

	isUnsent := slices.Contains(lossesOfShare(metricname.ProduceSuccess), loss)
	for i := range set.Metrics {
		m := &set.Metrics[i]
		if (m.Name == metricname.RecordsDelivered && loss != metricname.RecordsTruncated) ||
			(m.Name == metricname.RecordsAcked && isUnsent) {
			setMean(m, max(0, m.Mean-records))
		}

		name, label := result.SplitMetricName(m.Name)
		if losses := lossesOfShare(name); slices.Contains(losses, loss) && set.MeanOrZero(loss+label) > 0 {
			records := set.MeanOrZero(totalOfShare(name) + label)
			h := harmLimit{isShare: records > 0, records: records, isNines: m.Unit == "nines"}
			harm := 0.0
			for _, kind := range losses {
				harm += set.MeanOrZero(kind + label)
			}
			setMean(m, h.figureOf(harm))
		}
	}

	for i := range set.Ledger {
		entry := &set.Ledger[i]
		if m, found := set.Metric(entry.Name); found {
			entry.Mean = m.Mean
			entry.Total = m.Mean * float64(set.Replications)
		}
	}
}
