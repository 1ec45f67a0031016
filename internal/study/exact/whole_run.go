package exact

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

// decisiveMetrics returns the figures that the objectives limit.
func decisiveMetrics(spec *scenario.Spec) (all []comparedMetric) {
	for i := range spec.Objectives {
		if !objectives.CanWindowsDecide(&spec.Objectives[i]) {
			continue
		}
		metrics, statistic := objectives.HarmMetrics(&spec.Objectives[i])
		for _, metric := range metrics {
			if m := newDecisiveMetric(rerun.Measure{Metric: metric, Statistic: statistic}); !slices.Contains(all, m) {
				all = append(all, m)
			}
		}
	}
	return all
}

func newDecisiveMetric(measure rerun.Measure) comparedMetric {
	m := comparedMetric{Measure: measure, trivial: trivialSeconds, weight: 1}
	switch definition := m.Definition(); {
	case definition.Kind == scenario.CountMetric, result.IsPartitionTime(definition.Name):
		m.kind = countFigure
		m.trivial = trivialCount
	case definition.Unit == "records":
		m.trivial = trivialLagRecords
	}
	return m
}

// decisiveMetricsIn returns what to measure in a period. If it has a tenth of the observations, its mean counts a
// tenth, and its p90 is a lower bound for the p99 of the run.
func (s *comparison) decisiveMetricsIn(period span) []comparedMetric {
	all := slices.Clone(s.decisive)
	for i := range all {
		m := &all[i]
		share := s.shareOfObservations(m, period)
		switch tail := 1 - float64(m.Statistic); {
		case m.Statistic == wait.Max:
		case m.Statistic == wait.Mean:
			m.weight = share
		case share > tail:
			m.Statistic = wait.Statistic(1 - tail/share)
		default:
			m.weight = 0
		}
	}
	return all
}

// shareOfObservations returns the part of a distribution that comes from a period. Lag is observed at regular times,
// and latency for each record.
func (s *comparison) shareOfObservations(m *comparedMetric, period span) float64 {
	count := func(p span) (records float64) {
		if strings.HasPrefix(m.Metric, "lag.") {
			return (p.to - p.from).Seconds()
		}
		for _, curve := range s.firstRun.producerRates {
			records += curve.Integral(sim.Time(p.to)) - curve.Integral(sim.Time(p.from))
		}
		return records
	}
	return min(1, count(period)/max(1, count(span{s.spec.Warmup, s.spec.Duration})))
}

// figuresOfWholeRun combines the windows for each decisive metric.
func (s *comparison) figuresOfWholeRun(ctx context.Context) (all []result.BatchFigure, err error) {
	windows := s.openWindows()
	if len(windows) == 0 || len(s.decisive) == 0 {
		return nil, nil
	}

	runs := result.MinRunsWithoutViolation
	for _, w := range windows {
		runs = min(runs, w.batchRunCount())
	}

	var withoutFaults *result.Set
	if s.coversEachFault() {
		if withoutFaults, err = models.RerunWithoutFaults(ctx, s.spec, s.options, s.set, 0); err != nil {
			return nil, err
		}
	}

	for i := range s.decisive {
		m := &s.decisive[i]
		f, inFlowModel := s.combineWindows(i, runs)
		f.CoversEachFault = f.CoversEachFault && withoutFaults != nil && s.coversStatistic(m)
		if f.CoversEachFault {
			s.setOutside(&f, m, inFlowModel, withoutFaults)
			f.IsComplete = len(s.faultsBetweenWindows()) == 0 && withoutFaults.FindOmission(m.Metric) == nil
		}
		all = append(all, f)
	}
	return all, nil
}

// combineWindows returns the figure of all windows that have reproduced a decisive metric, and the flow model's figure
// for the same windows and runs.
func (s *comparison) combineWindows(decisive, runs int) (f result.BatchFigure, inFlowModel []float64) {
	m := &s.decisive[decisive]
	i := len(comparedMetrics) + decisive
	f = result.BatchFigure{
		Metric:          m.Metric,
		Statistic:       m.StatisticName(),
		IsSum:           m.kind == countFigure || m.Statistic == wait.Mean,
		InWindows:       make([]float64, runs),
		Outside:         make([]float64, runs),
		CoversEachFault: true,
	}
	inFlowModel = make([]float64, runs)

	worst := 0.0
	for _, w := range s.openWindows() {
		isInWarmup := m.kind != countFigure && w.from < s.spec.Warmup
		if isInWarmup || !m.compareTrials(w.trials, i).Batch.Known() {
			f.CoversEachFault = false
			continue
		}

		for run, t := range w.trials[:runs] {
			value := t.batch[i].times(w.metrics[i].weight)
			f.InWindows[run] = f.Combine(f.InWindows[run], value)
			inFlowModel[run] = f.Combine(inFlowModel[run], t.flow[i].times(w.metrics[i].weight))
			if x := t.excerpt; value > worst {
				worst = value
				f.Worst = &result.WindowRun{Spec: x.spec, Set: t.batchResult, Run: x.number + 1, Start: x.start}
			}
		}
	}
	return f, inFlowModel
}

// times returns the weighted value. A figure without observations counts as 0.
func (f figure) times(weight float64) float64 {
	if math.IsNaN(f.value) {
		return 0
	}
	return float64(f.value * weight)
}

// setOutside sets the flow model's figures for the time outside the windows. If a run has its peak in a window, the
// peak of its other time is not known, and that of a run without faults is used.
func (s *comparison) setOutside(
	f *result.BatchFigure,
	m *comparedMetric,
	inWindows []float64,
	withoutFaults *result.Set,
) {
	const samePeak = 1.05 // A repeated part of a run has other time steps, so its peak differs slightly.
	for run, inside := range inWindows {
		switch whole := m.InOrZero(rerun.Run{Set: s.set, Index: run}); {
		case f.IsSum:
			f.Outside[run] = max(0, whole-inside)
		case whole > samePeak*inside:
			f.Outside[run] = whole
		default:
			f.Outside[run] = min(whole, m.InOrZero(rerun.Run{Set: withoutFaults}))
		}
	}
}

func (s *comparison) shareOfWindows(m *comparedMetric) (share float64) {
	for _, w := range s.windows {
		share += s.shareOfObservations(m, w.span)
	}
	return share
}

// coversEachFault reports whether every run has every window, up to the recovery or the end of the run. A fault
// that keeps doing harm, such as a slow disk, must end within its window.
func (s *comparison) coversEachFault() bool {
	isOngoing := func(f *scenario.Fault) bool { return f.Kind.Traits().IsOngoing }
	if len(s.set.About.Random) > 0 || slices.ContainsFunc(s.faultsBetweenWindows(), isOngoing) {
		return false
	}
	return !slices.ContainsFunc(s.windows, func(w *window) bool {
		isCutOff := w.to < s.spec.Duration && (w.isUnfinished || slices.ContainsFunc(w.trials, endsWithBacklog))
		return w.skip != nil || w.omittedRuns > 0 || isCutOff
	})
}

// endsWithBacklog reports whether the batch model has not recovered when the flow model has.
func endsWithBacklog(t *trial) bool {
	const normalSeconds = 2 // Lingering batches and waiting fetches hold less traffic than that.
	if t.batchResult == nil {
		return false
	}
	rate := t.batchResult.MeanOrZero(metricname.RecordsGenerated) / t.excerpt.spec.Duration.Seconds()
	excess := t.batchResult.MeanOrZero(metricname.RecordsInFlightAtEnd) -
		t.controlResult.MeanOrZero(metricname.RecordsInFlightAtEnd)
	return excess > max(normalSeconds*rate, trivialCount)
}

// coversStatistic reports whether the windows show how far the faults move a mean or a quantile. Several windows
// together can raise a quantile further than each of them.
func (s *comparison) coversStatistic(m *comparedMetric) bool {
	if m.Statistic == wait.Max {
		return true
	}
	return len(s.faultsBetweenWindows()) == 0 &&
		(m.Statistic == wait.Mean || len(s.windows) == 1 || s.shareOfWindows(m) <= 1-float64(m.Statistic))
}

// faultsBetweenWindows returns the faults that are still in effect after one of their windows.
func (s *comparison) faultsBetweenWindows() (faults []*scenario.Fault) {
	for _, w := range s.windows {
		for _, m := range w.moments {
			if w.to < s.spec.Duration && m.fault.Kind != scenario.RollingRestart && endOf(m.fault) > w.to {
				faults = append(faults, m.fault)
			}
		}
	}
	return faults
}
