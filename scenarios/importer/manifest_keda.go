package importer

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/formats/keda"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// translateScaledObject translates a KEDA ScaledObject (keda.sh/v1alpha1). Most of its keys are
// also valid scenario keys.
func (r *Importer) translateScaledObject(m *manifestImport, n *node) {
	m.setScalarKey("kind", "keda", n.Position)
	spec := n.Use("spec")
	m.pause = keda.FindPause(n)
	r.warnAboutKEDAAnnotations(n.Use("metadata", "annotations"), m.pause)
	triggers := spec.Use("triggers")
	m.handleKeys(spec, "spec.", map[string]keyHandler{
		"scaleTargetRef":   nil,
		"triggers":         nil,
		"pollingInterval":  m.copyToKeyHandler("pollingInterval"),
		"cooldownPeriod":   m.copyToKeyHandler("cooldownPeriod"),
		"idleReplicaCount": m.copyToKeyHandler("idleReplicaCount"),
		"minReplicaCount":  m.copyToKeyHandler("min"),
		"maxReplicaCount":  m.copyToKeyHandler("max"),
		"fallback": func(fallback *node) {
			handlers := map[string]keyHandler{}
			for key, scenarioKey := range keda.FallbackKeys { // order: it only fills a map
				handlers[key] = m.copyToKeyHandler(scenarioKey)
			}
			if keda.IsFormulaFallback(fallback) {
				r.caveats.add(fallback.Position, "a fallback to a formula is not modelled and is ignored")
				return
			}
			m.handleKeys(fallback, "spec.fallback.", handlers)
		},
		"advanced": func(advanced *node) {
			m.handleKeys(advanced, "spec.advanced.", map[string]keyHandler{
				// Ignored, because it applies only when the ScaledObject is deleted.
				"restoreToOriginalReplicaCount": nil,
				"scalingModifiers": func(n *node) {
					r.caveats.add(n.Position,
						"a formula that combines triggers is not modelled; each trigger is evaluated separately")
				},
				"horizontalPodAutoscalerConfig": func(config *node) {
					m.handleKeys(config, "spec.advanced.horizontalPodAutoscalerConfig.", map[string]keyHandler{
						"name": nil, "behavior": m.copyToKeyHandler("behavior"),
					})
				},
			})
		},
	})
	if triggers != nil {
		r.translateTriggers(m, triggers.Items, spec.Use("scaleTargetRef"))
	}
	if len(m.metrics)+len(m.skippedMetrics) == 0 && !m.hasKafkaTrigger {
		r.errorf(n.Position, "the ScaledObject has no supported trigger; add a trigger of type kafka")
	}
}

// translateTriggers translates the triggers of a KEDA ScaledObject. For a kafka trigger, KEDA reads
// the lag from Kafka itself. Other triggers use CPU or query a monitoring system. The HPA evaluates
// all triggers.
func (r *Importer) translateTriggers(m *manifestImport, all []*node, target *node) {
	own := keda.KafkaTriggers(all, m.group)
	m.hasKafkaTrigger = len(own) > 0
	if m.hasKafkaTrigger {
		r.translateKafkaTriggers(m, own)
	}
	for _, t := range all {
		kind := t.Use("type")
		switch {
		case slices.Contains(own, t):
		case kind == nil:
			r.errorf(t.Position, "a trigger has no type")
		case keda.IsKafkaTrigger(t):
			m.skippedMetrics.add(t.Position, "a kafka trigger of another or an unknown consumer group is not modelled")
		case kind.Text == "cpu":
			m.importPodResources(target)
			value := t.Use("metadata", "value")
			if value != nil && t.Use("metricType").HasText("AverageValue") {
				r.addCPUCoresTarget(m, value)
			} else if value != nil {
				r.addCPUUtilizationTarget(m, value.Text, value.Position)
			}
		default:
			r.translateQueryTrigger(m, t, kind.Text)
		}
	}
	if m.hasKafkaTrigger || len(m.metrics) == 0 {
		return
	}
	i := slices.IndexFunc(m.metrics, func(f importedMetric) bool { return f.entries[0].Value.Text != "cpu" })
	if i >= 0 {
		m.metrics[i].definedByScenario = true
		m.metrics[i].convertToKEDATrigger()
		return
	}
	r.errorf(
		all[0].Position,
		"KEDA with only a cpu trigger is a plain HorizontalPodAutoscaler; replace from with kind: hpa, metric: cpu, "+
			"target, min and max",
	)
}

// translateQueryTrigger translates a KEDA trigger that queries a monitoring system
// (prometheus_scaler.go, aws_cloudwatch_scaler.go, datadog_scaler.go).
func (r *Importer) translateQueryTrigger(m *manifestImport, t *node, kind string) {
	keys, known := map[string]struct{ query, threshold, activation string }{
		"prometheus":     {"query", "threshold", "activationThreshold"},
		"aws-cloudwatch": {"metricName", "targetMetricValue", "activationTargetMetricValue"},
		"datadog":        {"query", "queryValue", "activationQueryValue"},
	}[kind]
	if !known {
		advice := "use a trigger of type kafka"
		if kind == "cron" {
			advice = "to simulate fixed times, use autoscaler: {kind: schedule}"
		}
		m.skippedMetrics.add(t.Position, "the trigger of type "+kind+" is not modelled; "+advice)
		return
	}
	query := t.Use("metadata", keys.query)
	threshold := t.Use("metadata", keys.threshold)
	if query == nil || threshold == nil {
		m.skippedMetrics.add(t.Position,
			"the trigger of type "+kind+" needs both a "+keys.query+" and a "+keys.threshold)
		return
	}
	name := *query
	aggregation := aggregateSum
	if metricName, queryAggregation, understood := parseMetricQuery(query.Text); understood {
		name.Text = metricName
		aggregation = queryAggregation
	}
	if m.scenarioNode.Use("metric") != nil && m.overriddenMetric == nil && !m.hasKafkaTrigger {
		m.overriddenMetric = &name
	}
	if _, found := lookupMonitoringMetric(name.Text); !found && m.overriddenMetric != &name {
		scaler, _ := autoscale.FindKind("keda")
		m.skippedMetrics.add(query.Position,
			"the metric in this query is not recognized; add what it measures next to from, "+
				"such as `metric: total_lag` (one of "+strings.Join(scaler.SupportedMetrics, ", ")+")")
		return
	}
	s, found := r.identifyMetric(m, &name)
	if !found {
		return
	}
	valueType := targetAverageValue
	if t.Use("metricType").HasText("Value") {
		valueType = targetValue
	}
	r.addMonitoringMetric(m, s, &name, threshold, aggregation, valueType)
	if len(m.metrics) == 0 {
		return
	}
	if activation := t.Use("metadata", keys.activation); activation != nil && !m.hasKafkaTrigger {
		unit := strings.TrimLeft(m.metrics[len(m.metrics)-1].entries[1].Value.Text, "0123456789.")
		m.setScalarKey("activationLagThreshold", activation.Text+unit, activation.Position)
	}
}

// convertToKEDATrigger rewrites an HPA metric as the main trigger of a ScaledObject that has no
// kafka trigger.
func (f *importedMetric) convertToKEDATrigger() {
	for i := range f.entries {
		switch e := &f.entries[i]; e.Key {
		case "metric":
			// Use total_lag, because KEDA caps only a kafka trigger's lag by the partition count.
			if e.Value.Text == "lag" {
				e.Value.Text = "total_lag"
			}
		case "target":
			e.Key = "lag_threshold"
		}
	}
	// Set the metric type Value explicitly, because KEDA defaults to AverageValue.
	if f.targetType == targetValue && len(f.entries) == 2 {
		f.entries = append(f.entries, scenariotree.ScalarEntry("metric_type", "value", f.entries[0].Position))
	}
}

// translateKafkaTriggers translates the Kafka triggers of the group. The first supplies the autoscaler's settings.
func (r *Importer) translateKafkaTriggers(m *manifestImport, triggers []*node) {
	m.translateKafkaTrigger(triggers[0])
	for _, t := range triggers[1:] {
		var other manifestImport
		other.translateKafkaTrigger(t)
		m.warnings = append(m.warnings, other.warnings...)
	}
	m.topicVariable = keda.TopicVariable(triggers)
	if list := keda.TriggerList(triggers); list != nil {
		m.setKey("triggers", list)
	}
	if text := keda.DifferingSettings(triggers); text != "" {
		r.caveats.add(triggers[1].Position, text)
	}
}

func (m *manifestImport) translateKafkaTrigger(t *node) {
	m.handleKeys(t, "the trigger's ", map[string]keyHandler{
		"type": nil, "name": nil, "authenticationRef": nil,
		"metricType": m.copyToKeyHandler("metricType"), "useCachedMetrics": m.copyToKeyHandler("useCachedMetrics"),
		"metadata": func(metadata *node) {
			handlers := map[string]keyHandler{"topic": nil}
			for _, key := range keda.TriggerSettings {
				handlers[key] = m.copyToKeyHandler(key)
			}
			addIgnoredKeys(handlers, `bootstrapServers bootstrapServersFromEnv consumerGroup consumerGroupFromEnv
				topicFromEnv version sasl tls saslTokenProvider awsRegion unsafeSsl`)
			m.handleKeys(metadata, "the trigger's ", handlers)
		},
	})
}

// warnAboutKEDAAnnotations warns that KEDA's annotations are not modelled. It skips the annotation in pause, which
// the parser reports.
func (r *Importer) warnAboutKEDAAnnotations(annotations *node, pause string) {
	for _, e := range annotations.EntriesOrNil() {
		name, isKEDA := strings.CutPrefix(e.Key, keda.AnnotationPrefix)
		if isKEDA && name != pause && e.Value.Text != "false" {
			r.caveats.add(e.Position,
				"the annotation "+name+" is not modelled, so the group is scaled as if it were not set")
		}
	}
}
