package advice

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A sample holds a variant of the scenario and its results in the runs that the search uses.
type sample struct {
	*fixSearch
	spec  *scenario.Spec
	flags []string // turn the unchanged scenario into spec
	// sets holds one single-run result for each of the first len(sets) entries of fixSearch.runs.
	// It is nil for the unchanged scenario, whose result contains all runs.
	sets []*result.Set
}

// value returns a metric in the i-th run of the search.
func (s *sample) value(metric string, i int) float64 {
	if s.sets == nil {
		return valueInRun(s.set, metric, s.runs[i])
	}
	return valueInRun(s.sets[i], metric, 0)
}

// runCount returns the number of the search's runs for which the sample has results.
func (s *sample) runCount() int {
	if s.sets == nil {
		return len(s.runs)
	}
	return len(s.sets)
}

func (s *sample) values(metric string) []float64 {
	values := make([]float64, s.runCount())
	for i := range values {
		values[i] = s.value(metric, i)
	}
	return values
}

// worstRunIndex returns the position of the run in which a metric is greatest.
func (s *sample) worstRunIndex(metric string) int {
	values := s.values(metric)
	return slices.Index(values, slices.Max(values))
}

// estimate predicts the value that the summary of the whole scenario shows: the maximum of a
// duration over all runs, or the mean of a count. The first run was chosen as the worst, so it
// represents only itself, and the others represent the rest (stratified sampling; Cochran, Sampling
// Techniques, 1977, chapter 5).
func (s *sample) estimate(metric string) float64 {
	if s.sets == nil {
		return summaryValue(s.set, metric)
	}
	values := s.values(metric)
	if isDurationMetric(metric) {
		return slices.Max(values)
	}
	return s.stratifiedMean(values)
}

// stratifiedMean estimates the mean of all runs. The first value represents only the worst run, and
// the others represent all remaining runs.
func (s *sample) stratifiedMean(values []float64) float64 {
	if len(values) == 1 {
		return values[0]
	}
	totalRuns := float64(s.set.Replications)
	return (values[0] + (totalRuns-1)*sum(values[1:])/float64(len(values)-1)) / totalRuns
}

// lossPerRun returns, for each run, the records that were lost in any way and the requests without an answer.
func (s *sample) lossPerRun() []float64 {
	lost := make([]float64, s.runCount())
	for _, metric := range lossMetrics() {
		for i := range lost {
			lost[i] += s.value(metric, i)
		}
	}
	return lost
}

func lossMetrics() []string {
	return slices.Concat(result.LostNames(), explain.UnansweredMetrics(), []string{explain.MetricOpenRequests})
}

// isProvenLossless reports whether no run can lose an acknowledged record, by the rule that also lets an objective
// pass: the bound is zero in every run, and the settings ensure that it is zero for any seed.
func (s *sample) isProvenLossless(metric string) bool {
	if !hasLossBound(metric) || !guaranteesNoAckedLoss(s.spec) {
		return false
	}
	return !slices.ContainsFunc(s.sets, func(set *result.Set) bool {
		bound, found := set.Metric(explain.MetricLossBound)
		return !found || bound.Mean != 0 || valueInRun(set, metric, 0) != 0
	})
}

// guaranteesNoAckedLoss reports whether no fault in a scenario can lose an acknowledged record of
// any producer.
func guaranteesNoAckedLoss(spec *scenario.Spec) bool {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if slices.ContainsFunc(p.TopicIndexes(), func(topic int) bool { return !guarantee.PreservesAcked(spec, p, topic) }) {
			return false
		}
	}
	return !slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool {
		return g.Writer != nil && g.Forward != nil && !guarantee.PreservesAcked(spec, g.Writer, *g.Forward)
	})
}

// affectedResources lists the producers, topics and groups in which a metric is noticeable. If the
// metric has no values per producer or per group, the clients of the affected topics are listed.
func (s *sample) affectedResources(metric string) explain.AffectedResources {
	a := explain.AffectedResources{Producers: s.affectedLabelValues(metric, "producer"), Topics: s.affectedLabelValues(metric, "topic"), Groups: s.affectedLabelValues(metric, "group")}
	if metric == metricLostAcked { // a producer at risk shares the cause, even if it lost nothing in these runs
		atRisk := slices.DeleteFunc(s.affectedLabelValues(explain.MetricLossBound, "producer"), func(name string) bool { return slices.Contains(a.Producers, name) })
		a.Producers = append(a.Producers, atRisk...)
	}
	if metric == explain.MetricLag { // lag is reported per group only
		a.Topics = topicsReadBy(s.spec, a.Groups)
	}
	isAffected := func(topic int) bool { return slices.Contains(a.Topics, s.spec.Topics[topic].Name) }
	if len(a.Producers) == 0 {
		for i := range s.spec.Producers {
			if p := &s.spec.Producers[i]; slices.ContainsFunc(p.TopicIndexes(), isAffected) {
				a.Producers = append(a.Producers, p.Name)
			}
		}
	}
	if len(a.Groups) == 0 {
		for i := range s.spec.Groups {
			if g := &s.spec.Groups[i]; slices.ContainsFunc(g.Topics, isAffected) {
				a.Groups = append(a.Groups, g.Name)
			}
		}
	}
	return a
}

// topicsReadBy returns the names of the topics that some groups read.
func topicsReadBy(spec *scenario.Spec, groups []string) []string {
	var topics []string
	for i := range spec.Groups {
		if g := &spec.Groups[i]; slices.Contains(groups, g.Name) {
			for _, topic := range g.Topics {
				topics = append(topics, spec.Topics[topic].Name)
			}
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// affectedLabelValues returns the values of a label for which a metric is noticeable, the worst first.
func (s *sample) affectedLabelValues(metric, label string) []string {
	set := s.set
	if s.sets != nil {
		set = s.sets[0]
	}
	var names []string
	figures := map[string]float64{}
	all := set.LabelledMetrics(metric)
	for i := range all {
		name, found := result.LabelValue(all[i].Name, label)
		if !found {
			continue
		}
		if figure := s.estimate(all[i].Name); isNoticeable(metric, figure) {
			if figures[name] == 0 {
				names = append(names, name)
			}
			figures[name] = max(figures[name], figure)
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(figures[b], figures[a]) })
	return slices.DeleteFunc(names, func(name string) bool { return !s.declares(label, name) })
}

// declares reports whether the scenario itself declares a producer, topic or group, so that a flag can change it.
func (s *sample) declares(label, name string) bool {
	switch label {
	case "producer":
		return slices.ContainsFunc(s.spec.Producers, func(p scenario.Producer) bool { return p.Name == name })
	case "topic":
		return slices.ContainsFunc(s.spec.Topics, func(t scenario.Topic) bool { return t.Name == name })
	}
	return slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Name == name })
}

const metricLostAcked = "records.lost.acked"

func isLossMetric(metric string) bool { return strings.HasPrefix(metric, "records.lost.") }

// hasLossBound reports whether the closed-form bound can prove that a metric is zero.
func hasLossBound(metric string) bool {
	return metric == metricLostAcked || metric == explain.MetricLossBound
}

func isDurationMetric(metric string) bool {
	name, _ := result.SplitName(metric)
	return name == explain.MetricStall || name == explain.MetricLag
}

// isNoticeable reports whether the summary would mention a value: any count above zero, or a
// duration of at least one second.
func isNoticeable(metric string, value float64) bool {
	return value > 0 && (!isDurationMetric(metric) || value >= explain.MinReportedDelay.Seconds())
}

// valueInRun is a metric's value in one run, or the maximum in that run for a distribution. It is 0 if unknown.
func valueInRun(set *result.Set, metric string, run int) float64 {
	m, ok := set.Metric(metric)
	if !ok {
		return 0
	}
	column := m.Column("value")
	if m.Kind == result.Distribution {
		column = m.Column("max")
	}
	if run >= len(column) || math.IsNaN(column[run]) {
		return 0
	}
	return column[run]
}

// worstRun returns the run of a result in which a metric is greatest.
func worstRun(set *result.Set, metric string) int {
	worst := 0
	for run := range set.Replications {
		if valueInRun(set, metric, run) > valueInRun(set, metric, worst) {
			worst = run
		}
	}
	return worst
}

// summaryValue returns the maximum of a duration over all runs of a result, or the mean of a count.
func summaryValue(set *result.Set, metric string) float64 {
	values := make([]float64, set.Replications)
	for run := range values {
		values[run] = valueInRun(set, metric, run)
	}
	if isDurationMetric(metric) {
		return slices.Max(values)
	}
	return sum(values) / float64(len(values))
}

func sum(values []float64) float64 {
	total := 0.0
	for _, v := range values {
		total += v
	}
	return total
}
