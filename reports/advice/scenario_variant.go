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

// A scenarioVariant is the scenario with zero or more fixes applied, together with its results in
// the runs that the fix search simulates.
type scenarioVariant struct {
	*fixSearch
	spec         *scenario.Spec
	appliedFlags []string // the --set flags that turn the original scenario into this variant
	// resultsByRun holds one single-run result for each confirmation run simulated so far, in the
	// order of confirmationRunIndexes. It is nil for the unchanged scenario, whose original result
	// contains all runs.
	resultsByRun []*result.Set
}

// metricInRun returns the value of a metric in the i-th confirmation run of this scenario variant.
func (v *scenarioVariant) metricInRun(metric string, i int) float64 {
	if v.resultsByRun == nil {
		return valueInRun(v.originalResult, metric, v.confirmationRunIndexes[i])
	}
	return valueInRun(v.resultsByRun[i], metric, 0)
}

// runCount returns the number of confirmation runs for which this scenario variant has results.
func (v *scenarioVariant) runCount() int {
	if v.resultsByRun == nil {
		return len(v.confirmationRunIndexes)
	}
	return len(v.resultsByRun)
}

func (v *scenarioVariant) metricPerRun(metric string) []float64 {
	values := make([]float64, v.runCount())
	for i := range values {
		values[i] = v.metricInRun(metric, i)
	}
	return values
}

// worstRunPosition returns the position, among the confirmation runs, of the run in which a metric
// is greatest.
func (v *scenarioVariant) worstRunPosition(metric string) int {
	values := v.metricPerRun(metric)
	return slices.Index(values, slices.Max(values))
}

// estimateMetric predicts the value that the summary would show if all runs of this scenario
// variant were simulated: the maximum of a duration, or the mean of a count. The first simulated
// run was chosen for being the worst, so it represents only itself, and the other simulated runs
// represent all remaining runs (stratified sampling; Cochran, Sampling Techniques, 1977, chapter
// 5).
func (v *scenarioVariant) estimateMetric(metric string) float64 {
	if v.resultsByRun == nil {
		return summaryMetricValue(v.originalResult, metric)
	}
	values := v.metricPerRun(metric)
	if isDurationMetric(metric) {
		return slices.Max(values)
	}
	return v.stratifiedMean(values)
}

// stratifiedMean estimates the mean of all runs. The first value represents only the worst run, and
// the others represent all remaining runs.
func (v *scenarioVariant) stratifiedMean(values []float64) float64 {
	if len(values) == 1 {
		return values[0]
	}
	totalRuns := float64(v.originalResult.Replications)
	return (values[0] + (totalRuns-1)*sum(values[1:])/float64(len(values)-1)) / totalRuns
}

// lossPerRun returns, for each run, the number of lost records of any kind plus the number of
// unanswered requests.
func (v *scenarioVariant) lossPerRun() []float64 {
	lost := make([]float64, v.runCount())
	for _, metric := range lossMetrics() {
		for i := range lost {
			lost[i] += v.metricInRun(metric, i)
		}
	}
	return lost
}

func lossMetrics() []string {
	return slices.Concat(result.LostRecordMetricNames(), explain.UnansweredRequestMetrics(), []string{explain.MetricOpenRequests})
}

// isProvenLossless reports whether no run can lose an acknowledged record: the computed loss bound
// is zero in every simulated run, and the settings ensure that it is zero for any seed. Package
// objectives uses the same criterion.
func (v *scenarioVariant) isProvenLossless(metric string) bool {
	if !isCoveredByLossBound(metric) || !guaranteesNoAckedLoss(v.spec) {
		return false
	}
	return !slices.ContainsFunc(v.resultsByRun, func(set *result.Set) bool {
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
func (v *scenarioVariant) affectedResources(metric string) explain.AffectedResources {
	a := explain.AffectedResources{Producers: v.affectedLabelValues(metric, "producer"), Topics: v.affectedLabelValues(metric, "topic"), Groups: v.affectedLabelValues(metric, "group")}
	if metric == metricLostAcked { // include producers that could lose records, even if they lost none in these runs
		atRisk := slices.DeleteFunc(v.affectedLabelValues(explain.MetricLossBound, "producer"), func(name string) bool { return slices.Contains(a.Producers, name) })
		a.Producers = append(a.Producers, atRisk...)
	}
	if metric == explain.MetricLag { // lag has no per-topic values, so use the topics of the lagging groups
		a.Topics = topicsReadBy(v.spec, a.Groups)
	}
	isAffected := func(topic int) bool { return slices.Contains(a.Topics, v.spec.Topics[topic].Name) }
	if len(a.Producers) == 0 {
		for i := range v.spec.Producers {
			if p := &v.spec.Producers[i]; slices.ContainsFunc(p.TopicIndexes(), isAffected) {
				a.Producers = append(a.Producers, p.Name)
			}
		}
	}
	if len(a.Groups) == 0 {
		for i := range v.spec.Groups {
			if g := &v.spec.Groups[i]; slices.ContainsFunc(g.Topics, isAffected) {
				a.Groups = append(a.Groups, g.Name)
			}
		}
	}
	return a
}

// topicsReadBy returns the sorted names of the topics that the named consumer groups read.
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

// affectedLabelValues returns the names of the producers, topics or groups, as selected by label,
// in which a metric is large enough to report. The worst comes first.
func (v *scenarioVariant) affectedLabelValues(metric, label string) []string {
	set := v.originalResult
	if v.resultsByRun != nil {
		set = v.resultsByRun[0]
	}
	var names []string
	figures := map[string]float64{}
	all := set.LabelledMetrics(metric)
	for i := range all {
		name, found := result.LabelValue(all[i].Name, label)
		if !found {
			continue
		}
		if figure := v.estimateMetric(all[i].Name); isNoticeable(metric, figure) {
			if figures[name] == 0 {
				names = append(names, name)
			}
			figures[name] = max(figures[name], figure)
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(figures[b], figures[a]) })
	return slices.DeleteFunc(names, func(name string) bool { return !v.declaresResource(label, name) })
}

// declaresResource reports whether the scenario itself declares a producer, topic or group, so that a flag can change it.
func (v *scenarioVariant) declaresResource(label, name string) bool {
	switch label {
	case "producer":
		return slices.ContainsFunc(v.spec.Producers, func(p scenario.Producer) bool { return p.Name == name })
	case "topic":
		return slices.ContainsFunc(v.spec.Topics, func(t scenario.Topic) bool { return t.Name == name })
	}
	return slices.ContainsFunc(v.spec.Groups, func(g scenario.Group) bool { return g.Name == name })
}

const metricLostAcked = "records.lost.acked"

func isLossMetric(metric string) bool { return strings.HasPrefix(metric, "records.lost.") }

// isCoveredByLossBound reports whether the computed upper bound on the loss of acknowledged records
// can prove that a metric is zero.
func isCoveredByLossBound(metric string) bool {
	return metric == metricLostAcked || metric == explain.MetricLossBound
}

func isDurationMetric(metric string) bool {
	name, _ := result.SplitMetricName(metric)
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
	column := m.PerRunValues("value")
	if m.Kind == result.Distribution {
		column = m.PerRunValues("max")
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

// summaryMetricValue returns the maximum of a duration over all runs of a result, or the mean of a count.
func summaryMetricValue(set *result.Set, metric string) float64 {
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
