package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxDayKeyFigures is the number of key figures on the page of a day.
const maxDayKeyFigures = 6

// isDay reports whether a result covers hours of records, so that its report starts with durability, loss, lag and
// consumer-hours.
func isDay(set *result.Set) bool {
	return set.Years == nil && set.About.Duration >= result.MinLongRun &&
		set.MeanOrZero(metricname.RecordsGenerated) > 0
}

// dayChart returns the overview of a day, or nil for any other result.
func dayChart(set *result.Set) *plot.Figure {
	if !isDay(set) {
		return nil
	}
	return plot.DayChart(set, reportedLagLabel(set))
}

// dayKeyFigures returns the figures that every day has, with those of its other problems as far as there is room. The
// most important of those is always included.
func dayKeyFigures(set *result.Set, findings []finding) []keyFigure {
	figures := slices.Concat(yearlyKeyFigures(set), worstCaseKeyFigures(set), dayLossFigures(set, findings),
		dayConsumerFigures(set, findings))
	others := unexplainedObjectiveFigures(set, findings)
	for i := range findings {
		f := &findings[i]
		isShown := slices.ContainsFunc(f.metrics, func(name string) bool {
			return slices.Contains([]string{
				metricname.RecordsLostAcked, metricname.RecordsTruncated, metricname.LossBoundAcked, metricname.LagTime,
			}, name)
		})
		if !isShown && (f.style == styleError || !f.hasOutcomeLine) {
			others = append(others, f.mainFigures()...)
		}
	}
	return append(figures, others[:min(len(others), max(1, maxDayKeyFigures-len(figures)))]...)
}

// mainFigureOf returns the first key figure of the day's finding on a metric, or else the fallback.
func mainFigureOf(findings []finding, metric string, fallback keyFigure) keyFigure {
	for i := range findings {
		if f := &findings[i]; !f.isOfFurtherAnalysis && slices.Contains(f.metrics, metric) && len(f.figures) > 0 {
			return f.mainFigures()[0]
		}
	}
	return fallback
}

// dayLossFigures returns the loss of acknowledged records with its bound, and the records that were truncated after
// being read, if any.
func dayLossFigures(set *result.Set, findings []finding) []keyFigure {
	none := keyFigure{label: recordLossKinds[0].title, value: "0", note: strings.TrimSpace(runCountSuffix(set))}
	if set.HasUnsimulatedOverload() || set.FindOmission(metricname.RecordsLostAcked) != nil {
		none.value = "unknown"
		none.note = "not fully simulated"
	}
	none.note = withLossBound(set, none.note)
	lost := mainFigureOf(findings, metricname.RecordsLostAcked, none)
	lost.style = cmp.Or(styleOfObjectives(set, set, metricname.RecordsLostAcked), lost.style)
	truncated := set.TruncatedAfterReading()
	if truncated == 0 {
		return []keyFigure{lost}
	}
	return []keyFigure{lost, {
		label: truncationLabel(set) + " after being read",
		value: format.ApproximateQuantity(truncated, "records"),
		note:  "records" + perRunSuffix(set),
		style: styleWarning,
	}}
}

// dayConsumerFigures returns the peak lag and the consumer-hours, if the scenario has consumers.
func dayConsumerFigures(set *result.Set, findings []finding) (figures []keyFigure) {
	if lag := set.MaxOrZero(metricname.LagTime); lag > 0 {
		small := keyFigure{label: "Peak consumer lag", value: format.ApproximateQuantity(lag, "s")}
		if set.FindOmission(metricname.LagTime) != nil {
			small.value = "unknown"
		}
		peak := mainFigureOf(findings, metricname.LagTime, small)
		peak.style = cmp.Or(styleOfObjectives(set, set, metricname.LagTime), peak.style)
		figures = append(figures, peak)
	}
	if hours := formatConsumerHours(set); hours != "" {
		figures = append(figures, keyFigure{
			label: format.Capitalize(set.ConsumerHoursUnit()),
			value: hours,
			note:  describeConsumerActivity(set),
			style: styleOfObjectives(set, set, metricname.ConsumersTime),
		})
	}
	return figures
}

// styleOfObjectives returns the style of the worst verdict on a metric of source, which is set or its yearly result. It
// returns styleNormal if the metric has no objective.
func styleOfObjectives(set, source *result.Set, metric string) style {
	for _, o := range objectivesByUrgency(set.Objectives) {
		if from, name := set.Source(o.Metric); from == source && name == metric {
			return verdictStyle(o.Verdict)
		}
	}
	return styleNormal
}
