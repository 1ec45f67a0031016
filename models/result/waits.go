package result

import (
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A waitKey identifies a figure that waits explain.
type waitKey struct {
	metric    string
	statistic wait.Statistic
}

// A waitIndex accompanies a list that has, for each figure, the wait of the run in which the figure is largest.
type waitIndex struct {
	indexOf   map[waitKey]int
	decisions [][]Decision // those in the run of each wait
}

// merge adds the waits and the autoscaler decisions of the run with the given number, from 1, to the list, and
// returns the list.
func (x *waitIndex) merge(list []wait.Wait, run int, waits []wait.Wait, decisions []Decision) []wait.Wait {
	if x.indexOf == nil {
		x.indexOf = map[waitKey]int{}
	}
	for i := range waits {
		key := waitKey{waits[i].Metric, waits[i].Statistic}
		at, found := x.indexOf[key]
		if !found {
			at = len(list)
			list = append(list, wait.Wait{})
			x.decisions = append(x.decisions, nil)
			x.indexOf[key] = at
		}
		if !found || waits[i].Seconds > list[at].Seconds {
			list[at] = withWaitOfPeakLag(waits[i], waits)
			x.decisions[at] = decisions
			list[at].Run = run
		}
	}
	return list
}

// withWaitOfPeakLag returns w, unless it is a longest delivery latency that package tally took from a group's peak
// lag. The wait of that lag then explains it.
func withWaitOfPeakLag(w wait.Wait, ofRun []wait.Wait) wait.Wait {
	isPeakOf := func(w *wait.Wait, metric string) bool {
		return BaseName(w.Metric) == metric && w.Statistic == wait.Max
	}
	if !isPeakOf(&w, metricname.DeliveryLatency) {
		return w
	}
	for _, lag := range ofRun {
		if isPeakOf(&lag, metricname.LagTime) && lag.Seconds == w.Seconds {
			lag.Metric = w.Metric
			return lag
		}
	}
	return w
}

func (x *waitIndex) clone() waitIndex {
	return waitIndex{maps.Clone(x.indexOf), slices.Clone(x.decisions)}
}

// MeasuredWait returns the wait behind a statistic of a metric, from the run in which that figure is
// largest. A peak or a lag without labels is the largest of its groups or topics. It returns
// nil if the model measured no such wait, or if the result was read from a file.
func (s *Set) MeasuredWait(metric string, statistic wait.Statistic) (largest *wait.Wait) {
	_, labels := SplitMetricName(metric)
	if labels == "" && (statistic == wait.Max || metric == metricname.LagTime) {
		for i := range s.MeasuredWaits {
			w := &s.MeasuredWaits[i]
			if base, own := SplitMetricName(w.Metric); w.Statistic == statistic && base == metric && own != "" &&
				(largest == nil || w.Seconds > largest.Seconds) {
				largest = w
			}
		}
	}
	if i, found := s.waitIndex.indexOf[waitKey{metric, statistic}]; largest == nil && found {
		return &s.MeasuredWaits[i]
	}
	return largest
}

// DecisionsInRunOf returns the decisions of the autoscalers in the run of a measured wait.
func (s *Set) DecisionsInRunOf(w *wait.Wait) []Decision {
	if i, found := s.waitIndex.indexOf[waitKey{w.Metric, w.Statistic}]; found && s.MeasuredWaits[i].Run == w.Run {
		return s.waitIndex.decisions[i]
	}
	return nil
}

// ExplainRequest returns the waits behind the requested statistics of a metric, if a run has observed it. explain
// returns the wait behind one figure, in seconds.
func ExplainRequest(
	r wait.Request,
	observations []Observation,
	explain func(metric string, s wait.Statistic, figure float64) (wait.Wait, bool),
) (waits []wait.Wait) {
	at := slices.IndexFunc(observations, func(o Observation) bool { return o.Name == r.Metric })
	if at < 0 || !observations[at].Observed {
		return nil
	}
	for _, statistic := range r.Statistics {
		if w, found := explain(r.Metric, statistic, statistic.SecondsIn(observations[at].Distribution)); found {
			waits = append(waits, w)
		}
	}
	return waits
}
