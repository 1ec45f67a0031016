package verify

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A prediction under load is close if it is within CloseFactor of real Kafka, within CloseSeconds, or within one second
// of traffic. A pass needs MinCloseShare of the default answer's values to be close, in MinLoadedScenarios.
// Real Kafka may be clearly above the highest simulated peak in at most MaxExceededShare of the peaks.
const (
	CloseFactor        = 1.5
	CloseSeconds       = 5
	MinCloseShare      = 0.9
	MaxExceededShare   = 0.05
	MinLoadedScenarios = 10
)

// A LoadedRun is one run on real Kafka of a scenario of the loaded suite.
type LoadedRun struct {
	Scenario   string  `json:"scenario"`
	Repetition int     `json:"repetition"` // from 1
	Rate       float64 `json:"records_per_second"`
	// HasWindows is true if the batch model checked a fault for the default answer, and IsCoarse if in a coarse copy.
	HasWindows      bool          `json:"windows,omitempty"`
	IsCoarse        bool          `json:"coarse,omitempty"`
	HasSkippedFault bool          `json:"skipped_fault,omitempty"` // on real Kafka
	Values          []LoadedValue `json:"values"`                  // without those that are 0 on real Kafka and in both predictions

	HasBound    bool     `json:"bounded,omitempty"` // that the run generated enough records to exceed
	AboveBounds []string `json:"above_bounds,omitempty"`
}

// A LoadedValue is the total of a loss, or the peak of a stall or lag.
type LoadedValue struct {
	Metric   string  `json:"metric"`
	Group    string  `json:"group"` // as in SeriesGroup
	Unit     string  `json:"unit"`
	Measured float64 `json:"measured"`
	// Answer is the figure of a typical run of `kafkasim run`, because real Kafka ran only once too.
	Answer float64 `json:"default_answer"`
	// Highest is the highest peak of those runs, which a limit on max() judges. It is nil for a loss.
	Highest *float64 `json:"highest_peak,omitempty"`
	Batch   float64  `json:"batch_median"`
}

// A LoadedSummary counts the values and runs of the loaded suite.
type LoadedSummary struct {
	Answer     Closeness `json:"default_answer"`
	Highest    Closeness `json:"highest_peak,omitzero"`
	Batch      Closeness `json:"batch"`
	Bounded    int       `json:"bounded"`
	AboveBound int       `json:"above_bound"`
}

// Closeness counts the values that are above 0 on real Kafka or in a prediction.
type Closeness struct {
	Values int `json:"values"`
	Close  int `json:"close"`
	TooLow int `json:"too_low"` // of the others, those that the prediction understates
}

// NewLoadedRuns compares each repetition with the batch model, the calculated bounds and answer, which has the figures
// that a report shows.
func NewLoadedRuns(spec *scenario.Spec, in *ScenarioInput, answer *result.Set) (runs []LoadedRun) {
	for i, losses := range NewLossRuns(spec, in, false, nil) {
		r := LoadedRun{
			Scenario:   spec.Name,
			Repetition: i + 1,
			Rate:       countInRun(in.Measured, i, metricname.RecordsGenerated) / spec.Duration.Seconds(),
			HasWindows: slices.ContainsFunc(
				answer.Exact,
				func(w result.ExactWindow) bool { return w.Skipped == nil },
			),
			HasSkippedFault: in.hasSkippedFault(),
			IsCoarse:        slices.ContainsFunc(answer.Exact, func(w result.ExactWindow) bool { return w.IsCoarse }),
			HasBound:        losses.testsBound(),
			AboveBounds:     losses.AboveBounds,
		}

		for _, group := range evidence.ScoredMetricGroups {
			for _, name := range group.Metrics {
				isScored := group.IsDelay || slices.Contains(result.LostRecordMetricNames, name)
				if v := newLoadedValue(in, answer, name, i); isScored && max(v.Measured, v.Answer, v.Batch) > 0 {
					v.Group = group.Name
					r.Values = append(r.Values, v)
				}
			}
		}
		runs = append(runs, r)
	}
	return runs
}

func newLoadedValue(in *ScenarioInput, answer *result.Set, name string, repetition int) LoadedValue {
	metric, _ := scenario.MetricByName(name)
	column := scoredStatistic(metric.Kind)
	v := LoadedValue{Metric: name, Unit: metric.Unit, Answer: typicalRun(answer, name, column)}
	if metric.Kind != result.Count {
		v.Highest = new(answer.MaxOrZero(name))
	}

	v.Batch = stats.Median(in.predictedValues(name, column))
	v.Measured = statisticInRun(in.Measured, name, column, repetition)
	return v
}

// typicalRun returns the figure of the median run. Of two middle runs it takes the higher one, because their mean can
// lie between two outcomes, such as a group that loses its coordinator and one that does not.
func typicalRun(set *result.Set, name, column string) float64 {
	values := make([]float64, set.Replications)
	for run := range values {
		values[run] = statisticInRun(set, name, column, run)
	}
	slices.Sort(values)
	return values[len(values)/2]
}

// InSeconds converts a figure of v to seconds. Records count as the time in which the producers generate them.
func (r *LoadedRun) InSeconds(v *LoadedValue, figure float64) float64 {
	if v.Unit == "s" {
		return figure
	}
	return figure / r.Rate
}

// IsClose reports whether a prediction of v is close to its measurement.
func (r *LoadedRun) IsClose(v *LoadedValue, predicted float64) bool {
	negligible := r.Rate
	if v.Unit == "s" {
		negligible = CloseSeconds
	}
	return isWithinFactorOrDifference(predicted, v.Measured, CloseFactor, negligible)
}

func (c *Closeness) add(r *LoadedRun, v *LoadedValue, predicted float64) {
	if max(v.Measured, predicted) == 0 {
		return
	}

	c.Values++
	if r.IsClose(v, predicted) {
		c.Close++
	} else if predicted < v.Measured {
		c.TooLow++
	}
}

// Share returns the fraction of the values that are close, or NaN if there are none.
func (c Closeness) Share() float64 { return float64(c.Close) / float64(c.Values) }

// IsRarelyTooLow reports whether at most MaxExceededShare of the predictions are too low.
func (c Closeness) IsRarelyTooLow() bool {
	return float64(c.TooLow) <= MaxExceededShare*float64(c.Values)
}

func summarizeLoadedRuns(runs []LoadedRun) *LoadedSummary {
	s := &LoadedSummary{
		Bounded:    stats.CountFunc(runs, func(r LoadedRun) bool { return r.HasBound }),
		AboveBound: stats.CountFunc(runs, func(r LoadedRun) bool { return len(r.AboveBounds) > 0 }),
	}
	for i := range runs {
		r := &runs[i]
		for k := range r.Values {
			v := &r.Values[k]
			s.Answer.add(r, v, v.Answer)
			s.Batch.add(r, v, v.Batch)
			if v.Highest != nil {
				s.Highest.add(r, v, *v.Highest)
			}
		}
	}
	return s
}

// judgeLoadedSuite replaces the verdict of the batch model's intervals with that of the default answer.
func (v *Verification) judgeLoadedSuite(series *Series) {
	s := summarizeLoadedRuns(series.Loaded)
	series.LoadedSummary = s
	v.WithMargin = nil // The suite simulates too few runs for an interval.
	v.Explanation = []string{"The default answer's losses, stalls and peak lags decide the verdict of this suite."}

	switch gap := series.describeMissingLoadedRuns(); {
	case s.AboveBound > 0:
		v.Verdict = Fail
	case gap != "":
		v.Verdict = NoData
		v.Explanation = []string{gap}
	case s.Answer.Share() >= MinCloseShare && s.Highest.IsRarelyTooLow():
		v.Verdict = Pass
	default:
		v.Verdict = Fail
	}
}

// describeMissingLoadedRuns returns why the runs do not suffice for a verdict, or "".
func (s *Series) describeMissingLoadedRuns() string {
	switch {
	case len(s.NotCompared) > 0:
		return "A verdict needs every scenario to be compared."
	case slices.ContainsFunc(s.Loaded, func(r LoadedRun) bool { return r.HasSkippedFault }):
		return "A verdict needs every fault to be injected."
	case s.ScenarioCount < MinLoadedScenarios:
		return fmt.Sprintf("A verdict needs %d scenarios. Raise --count.", MinLoadedScenarios)
	case s.LoadedSummary.Bounded == 0:
		return "No run generated enough records to test its bound."
	}
	return ""
}
