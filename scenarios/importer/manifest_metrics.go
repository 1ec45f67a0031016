package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
)

// importedMetric is a metric of a manifest, translated into scenario keys.
type importedMetric struct {
	entries           []mapEntry
	definedByScenario bool // whether the scenario's metric: key overrides what this metric measures
	targetType        hpaTargetType
}

// partitionAggregation specifies how per-partition values of a metric are combined.
type partitionAggregation uint8

const (
	aggregateSum partitionAggregation = iota + 1
	aggregateAverage
	aggregateMax
)

// hpaTargetType specifies how a HorizontalPodAutoscaler compares a metric with its target.
type hpaTargetType uint8

const (
	targetUtilization  hpaTargetType = iota + 1
	targetAverageValue               // the HPA divides the metric by the member count, then compares it with the target
	targetValue                      // the HPA compares the metric directly with the target
	targetPerPod                     // the HPA averages the metric over all pods, then compares it with the target
)

// autoscalerMetricName returns the autoscaler metric that results from aggregating this monitoring metric
// over partitions.
func (m monitoringMetric) autoscalerMetricName(aggregation partitionAggregation) string {
	switch {
	case m.measuredQuantity != "lag" || m.granularity == perMember:
		return m.measuredQuantity
	case m.granularity == worstPartition || (m.granularity == perPartition && aggregation == aggregateMax):
		return "max_lag"
	case m.granularity == perPartition && aggregation == aggregateAverage:
		return "average_lag"
	}
	return "total_lag"
}

// identifyMetric determines what a metric measures, from its name or from the scenario's metric:
// key.
func (r *Importer) identifyMetric(m *manifestImport, name *node) (s monitoringMetric, known bool) {
	s, known = lookupMonitoringMetric(name.Text)
	if name == m.overriddenMetric {
		guess, _ := guessMetricFromName(name.Text)
		return monitoringMetric{
			name:             name.Text,
			measuredQuantity: m.scenarioNode.Use("metric").Text,
			timeUnit:         cmp.Or(s.timeUnit, guess.timeUnit),
			granularity:      perMember,
		}, true
	}
	if known && s.measuredQuantity == "" {
		m.skippedMetrics.add(name.Position, quantity.Quote(name.Text)+" is not modelled")
		return s, false
	}
	if known {
		return s, true
	}
	guess, guessed := guessMetricFromName(name.Text)
	if !guessed {
		m.skippedMetrics.add(name.Position, quantity.Quote(name.Text)+
			" is not a recognized metric; add what it measures next to from, such as `metric: lag` (one of "+
			strings.Join(autoscale.SupportedMetricNames, ", ")+")")
		return s, false
	}
	for _, candidate := range autoscale.SupportedMetrics {
		if candidate.Name == guess.measuredQuantity {
			r.caveats.add(name.Position,
				quantity.Quote(name.Text)+" is not a recognized metric and is assumed to mean: "+
					candidate.Doc+
					". Add what it measures next to from, such as metric: "+candidate.Name+" (one of "+
					strings.Join(autoscale.SupportedMetricNames, ", ")+")")
		}
	}
	return guess, true
}

// addMonitoringMetric translates a monitoring metric and its target, and adds them to m.
func (r *Importer) addMonitoringMetric(
	m *manifestImport,
	s monitoringMetric,
	name, target *node,
	aggregation partitionAggregation,
	valueType hpaTargetType,
) {
	amount, err := quantity.DecodeKubernetes(target.Text)
	if err != nil {
		r.errorf(target.Position, "the target of %s: %s %v", name.Text, quantity.Quote(target.Text), err)
		return
	}
	metric := s.autoscalerMetricName(aggregation)
	text := format.Decimal(amount)
	switch metric {
	case "lag_time":
		text += " " + cmp.Or(s.timeUnit, "s")
		if s.granularity == perPartition && aggregation != aggregateMax {
			r.caveats.add(name.Position, quantity.Quote(name.Text)+" is a time per partition, "+
				"so its sum or average is not meaningful. The time of the worst partition is used instead, as "+
				"reported by metrics such as kafka_consumergroup_group_max_lag_seconds")
		}
	case "records_per_second":
		text += "/s"
	case "total_lag":
		if strings.HasSuffix(normalizeMetricName(name.Text), "lagmax") && aggregation == aggregateSum &&
			!m.hasKey("metric") {
			m.warnings.add(name.Position, quantity.Quote(name.Text)+" is treated as the total lag, "+
				"because prometheus-adapter's default rules sum it over partitions; if yours takes the maximum, "+
				"add `metric: max_lag` next to from")
		}
	}
	if metric == "total_lag" && valueType != 0 {
		metric = "lag" // Use the name lag, which means the group's total lag in an HPA.
	}
	kind := ""
	switch shared := slices.Contains([]string{"lag", "records_per_second"}, metric); {
	case valueType == targetValue && shared:
		kind = "value"
	case valueType == targetAverageValue && !shared:
		kind = "average_value"
	}
	m.addMetric(metric, text, kind, name.Position, target.Position)
	last := &m.metrics[len(m.metrics)-1]
	last.definedByScenario = name == m.overriddenMetric
	last.targetType = valueType
}

// addMetric adds a metric, given by the values of its scenario keys.
func (m *manifestImport) addMetric(metric, target, kind string, namePos, targetPos position) {
	keys := manifestImport{}
	keys.setScalarKey("metric", metric, namePos)
	keys.setScalarKey("target", target, targetPos)
	if kind != "" {
		keys.setScalarKey("metric_type", kind, targetPos)
	}
	m.metrics = append(m.metrics, importedMetric{entries: keys.translatedEntries})
}

// emitMetricKeys turns the collected metrics into scenario keys: one main metric, and the others
// under also:. A skipped metric is an error if no other metric remains, and otherwise a warning.
func (r *Importer) emitMetricKeys(m *manifestImport) {
	for _, n := range m.skippedMetrics {
		if len(m.metrics) == 0 && !m.hasKafkaTrigger {
			r.errorf(n.pos, "%s", n.text)
			continue
		}
		r.caveats.add(n.pos,
			n.text+". It is ignored, so the real group may have more pods than the simulated one")
	}
	if len(m.metrics) == 0 {
		return
	}
	first := -1
	if !m.hasKafkaTrigger {
		first = max(0, slices.IndexFunc(m.metrics, func(f importedMetric) bool { return f.definedByScenario }))
		m.translatedEntries = append(m.translatedEntries, m.metrics[first].entries...)
	}
	also := &node{Kind: listNode, Position: m.metrics[0].entries[0].Position}
	for i, f := range m.metrics {
		if i != first {
			also.Items = append(also.Items, &node{Kind: mapNode, Position: f.entries[0].Position, Entries: f.entries})
		}
	}
	if len(also.Items) > 0 {
		m.setKey("also", also)
	}
}

// effectiveValue returns the value of a key from the scenario or else from the manifest, or nil if
// neither has it.
func (m *manifestImport) effectiveValue(key string) *node {
	return cmp.Or(m.scenarioNode.Use(key), m.translatedValue(key))
}

func (m *manifestImport) hasKey(key string) bool { return m.effectiveValue(key) != nil }

// selectOverriddenMetric chooses the manifest metric whose meaning the scenario's metric: key
// defines. It picks the first metric with an unknown name, or else the first modelled metric other
// than cpu.
func (m *manifestImport) selectOverriddenMetric(names []*node) {
	if m.scenarioNode.Use("metric") == nil {
		return
	}
	for _, isCandidate := range []func(s monitoringMetric, known bool) bool{
		func(_ monitoringMetric, known bool) bool { return !known },
		func(s monitoringMetric, _ bool) bool { return s.measuredQuantity != "cpu" && s.measuredQuantity != "" },
	} {
		for _, name := range names {
			if name != nil && m.overriddenMetric == nil && isCandidate(lookupMonitoringMetric(name.Text)) {
				m.overriddenMetric = name
			}
		}
	}
}
