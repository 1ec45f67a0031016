package windows

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func (s *comparison) shareOfWindows(m *comparedMetric) (share float64) {
	for _, w := range s.windows {
		share += s.shareOfObservations(m, w.span)
	}
	return share
}

// reachesEachFault reports whether every run has a window at the start and the end of every fault.
func (s *comparison) reachesEachFault() bool {
	isMissing := func(w *window) bool { return w.batchRunCount() == 0 || w.omittedRuns > 0 }
	return len(s.windows) > 0 && len(s.set.About.Random) == 0 && !slices.ContainsFunc(s.windows, isMissing)
}

func (s *comparison) reachesEachRecovery() bool { return !slices.ContainsFunc(s.windows, s.isCutOff) }

// isCutOff reports whether a window ends before the recovery, or during a fault that keeps doing harm, such as a slow
// disk.
func (s *comparison) isCutOff(w *window) bool {
	isOngoing := func(m moment) bool { return m.fault.Kind.Traits().IsOngoing && endOf(m.fault) > w.To }
	return w.To < s.spec.Duration &&
		(w.isUnfinished || slices.ContainsFunc(w.moments, isOngoing) || slices.ContainsFunc(w.trials, endsWithBacklog))
}

// endsWithBacklog reports whether the batch model has not recovered when the flow model has.
func endsWithBacklog(t *trial) bool {
	const normalSeconds = 2 // Lingering batches and waiting fetches hold less traffic than that.
	if t.batchResult == nil {
		return false
	}
	rate := rateOf(t.batchSpec, t.batchResult, "")
	excess := t.batchResult.MeanOrZero(metricname.RecordsInFlightAtEnd) -
		t.controlResult.MeanOrZero(metricname.RecordsInFlightAtEnd)
	return excess > max(normalSeconds*rate, objectives.TrivialCount)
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
			if w.To < s.spec.Duration && m.fault.Kind != scenario.RollingRestart && endOf(m.fault) > w.To {
				faults = append(faults, m.fault)
			}
		}
	}
	return faults
}

// isPeak reports whether a metric is the maximum of a delay. Unlike a sum or a percentile, that can be bounded where a
// window is coarse, ends early or lacks history.
func (m *comparedMetric) isPeak() bool { return m.isDelay() && m.Statistic == wait.Max }

// limitCoverage lowers the coverage of the figure of a decisive metric to what a window provides.
func (s *comparison) limitCoverage(f *result.BatchFigure, w *window, decisive int) (isMeasured, isReproduced bool) {
	m := &s.decisive[decisive]
	compared := m.compareTrials(w.trials, len(comparedMetrics)+decisive)
	isReproduced = compared.Outcome != result.ExactNotReproduced
	isInWarmup := m.kind != countFigure && w.From < s.spec.Warmup
	isMeasured = !isInWarmup && (compared.Batch.Known() || !isReproduced)

	isWhole := isReproduced && !w.isCoarse() && !s.isCutOff(w)
	f.IsComplete = f.IsComplete && isReproduced
	f.CoversEachFault = f.CoversEachFault && isMeasured && (isWhole || m.isPeak())
	return isMeasured, isReproduced
}
