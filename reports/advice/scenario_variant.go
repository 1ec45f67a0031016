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
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A scenarioWithFixes is a scenario with zero or more fixes applied, together with its results in
// the runs that the fix search simulates.
type scenarioWithFixes struct {
	*fixSearch
	spec         *scenario.Spec
	appliedFlags []string // --set flags of the fixes that have been applied to the original scenario
	// resultsByRun holds one result for each run that has been simulated with the fixes, in the
	// order of confirmationRunIndexes. It is nil for the scenario without fixes, whose runs are all
	// in originalResult.
	resultsByRun []*result.Set
}

// metricInRun returns a metric's value in the i-th of the runs that are used to confirm fixes.
func (v *scenarioWithFixes) metricInRun(metric string, i int) float64 {
	if v.resultsByRun == nil {
		return metricValueInRun(v.originalResult, metric, v.confirmationRunIndexes[i])
	}
	return metricValueInRun(v.resultsByRun[i], metric, 0)
}

// runCount returns the number of runs for which results are available, among those that are used to
// confirm fixes.
func (v *scenarioWithFixes) runCount() int {
	if v.resultsByRun == nil {
		return len(v.confirmationRunIndexes)
	}
	return len(v.resultsByRun)
}

func (v *scenarioWithFixes) metricPerRun(metric string) []float64 {
	values := make([]float64, v.runCount())
	for i := range values {
		values[i] = v.metricInRun(metric, i)
	}
	return values
}

// worstRunPosition returns the index into confirmationRunIndexes of the run in which a metric is
// greatest.
func (v *scenarioWithFixes) worstRunPosition(metric string) int {
	values := v.metricPerRun(metric)
	return slices.Index(values, slices.Max(values))
}

// estimateMetric predicts a metric over all runs of the scenario with its fixes: the maximum for a
// duration, or the mean for a count. Only some runs were simulated. The first was chosen for being
// the worst, so it represents only itself, and the others represent all remaining runs (stratified
// sampling; Cochran, Sampling Techniques, 1977, chapter 5).
func (v *scenarioWithFixes) estimateMetric(metric string) float64 {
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
func (v *scenarioWithFixes) stratifiedMean(values []float64) float64 {
	if len(values) == 1 {
		return values[0]
	}
	totalRuns := float64(v.originalResult.Replications)
	return (values[0] + (totalRuns-1)*sum(values[1:])/float64(len(values)-1)) / totalRuns
}

// lossPerRun returns, for each run, the number of lost records of any kind plus the number of
// unanswered requests.
func (v *scenarioWithFixes) lossPerRun() []float64 {
	lost := make([]float64, v.runCount())
	for _, metric := range lossMetrics() {
		for i := range lost {
			lost[i] += v.metricInRun(metric, i)
		}
	}
	return lost
}

func lossMetrics() []string {
	return slices.Concat(result.LostRecordMetricNames(), explain.UnansweredRequestMetrics(), []string{explain.MetricOpenRequests, explain.MetricWrongResults})
}

// isProvenLossless reports whether the scenario provably cannot lose an acknowledged record. The
// computed upper bound on the loss must be zero in every simulated run, and the settings must keep
// it zero for any seed. Package objectives uses the same criterion.
func (v *scenarioWithFixes) isProvenLossless(metric string) bool {
	if !isCoveredByLossBound(metric) || !guaranteesNoAckedLoss(v.spec) {
		return false
	}
	return !slices.ContainsFunc(v.resultsByRun, func(set *result.Set) bool {
		bound, found := set.Metric(explain.MetricLossBound)
		return !found || bound.Mean != 0 || metricValueInRun(set, metric, 0) != 0
	})
}

// protectsTopicsLostIn reports whether the topics that lost acknowledged records in previous
// acknowledged writes on a single replica, and no longer do.
func (v *scenarioWithFixes) protectsTopicsLostIn(previous *scenarioWithFixes) bool {
	lost := previous.affectedLabelValues(metricname.RecordsLostAcked, "topic")
	return acknowledgesOnOneReplica(previous.spec, lost) && !acknowledgesOnOneReplica(v.spec, lost)
}

func acknowledgesOnOneReplica(spec *scenario.Spec, topics []string) bool {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		for _, topic := range p.TopicIndexes() {
			t := &spec.Topics[topic]
			if slices.Contains(topics, t.Name) && (p.Config.Acks != scenario.AcksAll || min(t.Config.MinInsyncReplicas, t.ReplicationFactor) < 2) {
				return true
			}
		}
	}
	return false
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

// affectedResources lists the producers, topics and consumer groups in which a metric is large
// enough to report. If the metric has no values per producer or per group, it lists the clients of
// the affected topics.
func (v *scenarioWithFixes) affectedResources(metric string) explain.AffectedResources {
	a := explain.AffectedResources{Producers: v.affectedLabelValues(metric, "producer"), Topics: v.affectedLabelValues(metric, "topic"), Groups: v.affectedLabelValues(metric, "group")}
	if metric == metricname.RecordsLostAcked { // Also include producers that could lose acknowledged records, even if they lost none in these runs.
		atRisk := slices.DeleteFunc(v.affectedLabelValues(explain.MetricLossBound, "producer"), func(name string) bool { return slices.Contains(a.Producers, name) })
		a.Producers = append(a.Producers, atRisk...)
	}
	if isDroppedByProducer(metric) { // One stall fills the buffer of a busy producer, and expires the records of a quiet one.
		for _, topic := range slices.Concat(v.affectedLabelValues(metricname.RecordsLostBuffer, "topic"),
			v.affectedLabelValues(metricname.RecordsLostExpired, "topic")) {
			if !slices.Contains(a.Topics, topic) {
				a.Topics = append(a.Topics, topic)
			}
		}
	}
	if metric == explain.MetricLag { // Use the topics that the lagging groups read, because lag is not measured per topic.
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
func (v *scenarioWithFixes) affectedLabelValues(metric, label string) []string {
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
		if figure := v.estimateMetric(all[i].Name); isLargeEnoughToReport(metric, figure) {
			if figures[name] == 0 {
				names = append(names, name)
			}
			figures[name] = max(figures[name], figure)
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(figures[b], figures[a]) })
	return slices.DeleteFunc(names, func(name string) bool { return !v.declaresResource(label, name) })
}

// declaresResource reports whether the scenario declares the named producer, topic or consumer
// group. Only declared resources can be changed with a --set flag.
func (v *scenarioWithFixes) declaresResource(label, name string) bool {
	switch label {
	case "producer":
		return slices.ContainsFunc(v.spec.Producers, func(p scenario.Producer) bool { return p.Name == name })
	case "topic":
		return slices.ContainsFunc(v.spec.Topics, func(t scenario.Topic) bool { return t.Name == name })
	}
	return slices.ContainsFunc(v.spec.Groups, func(g scenario.Group) bool { return g.Name == name })
}

func isLossMetric(metric string) bool { return strings.HasPrefix(metric, "records.lost.") }

// isCoveredByLossBound reports whether a metric is the loss of acknowledged records or its computed
// upper bound. Only these metrics can be proven to be zero.
func isCoveredByLossBound(metric string) bool {
	return metric == metricname.RecordsLostAcked || metric == explain.MetricLossBound
}

func isDurationMetric(metric string) bool {
	name, _ := result.SplitMetricName(metric)
	return name == explain.MetricStall || name == explain.MetricLag
}

// isLargeEnoughToReport reports whether the summary would mention a value: any count above zero, or a
// duration of at least one second.
func isLargeEnoughToReport(metric string, value float64) bool {
	return value > 0 && (!isDurationMetric(metric) || value >= explain.MinReportedDelay.Seconds())
}

// metricValueInRun returns a metric's value in one run, or its maximum in that run if it is a
// distribution. It returns 0 if the value is unknown.
func metricValueInRun(set *result.Set, metric string, run int) float64 {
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

// worstRunIndex returns the run of a result in which a metric is greatest.
func worstRunIndex(set *result.Set, metric string) int {
	worst := 0
	for run := range set.Replications {
		if metricValueInRun(set, metric, run) > metricValueInRun(set, metric, worst) {
			worst = run
		}
	}
	return worst
}

// summaryMetricValue returns the maximum of a duration over all runs of a result, or the mean of a count.
func summaryMetricValue(set *result.Set, metric string) float64 {
	values := make([]float64, set.Replications)
	for run := range values {
		values[run] = metricValueInRun(set, metric, run)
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
