package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
)

// translateScaledObject translates a KEDA ScaledObject (keda.sh/v1alpha1). Most of its keys are
// also valid scenario keys.
func (r *parser) translateScaledObject(m *manifestImport, n *node) {
	m.setScalarKey("kind", "keda", n.pos)
	spec := n.get("spec")
	if spec == nil || spec.kind != mapNode {
		r.errorf(n.pos, "the ScaledObject has no spec")
		return
	}
	if metadata := n.get("metadata"); metadata != nil {
		r.warnAboutKEDAAnnotations(metadata.get("annotations"))
	}
	triggers := spec.get("triggers")
	m.handleKeys(spec, "spec.", map[string]keyHandler{
		"scaleTargetRef": nil, "triggers": nil,
		"pollingInterval": m.copyToKeyHandler("pollingInterval"), "cooldownPeriod": m.copyToKeyHandler("cooldownPeriod"),
		"idleReplicaCount": m.copyToKeyHandler("idleReplicaCount"), "minReplicaCount": m.copyToKeyHandler("min"), "maxReplicaCount": m.copyToKeyHandler("max"),
		"advanced": func(advanced *node) {
			m.handleKeys(advanced, "spec.advanced.", map[string]keyHandler{
				"restoreToOriginalReplicaCount": nil, // Ignored, because it applies only when the ScaledObject is deleted.
				"scalingModifiers": func(n *node) {
					r.caveats = append(r.caveats, positionedMessage{n.pos, "a formula that combines triggers is not modelled; each trigger is evaluated separately"})
				},
				"horizontalPodAutoscalerConfig": func(config *node) {
					m.handleKeys(config, "spec.advanced.horizontalPodAutoscalerConfig.", map[string]keyHandler{"name": nil, "behavior": m.copyToKeyHandler("behavior")})
				},
			})
		},
	})
	if triggers != nil {
		r.translateTriggers(m, triggers.items, spec.get("scaleTargetRef"))
	}
	if len(m.metrics)+len(m.skippedMetrics) == 0 && !m.hasKafkaTrigger {
		r.errorf(n.pos, "the ScaledObject has no supported trigger; add a trigger of type kafka")
	}
}

// translateTriggers translates the triggers of a KEDA ScaledObject. For a kafka trigger, KEDA reads
// the lag from Kafka itself. Other triggers use CPU or query a monitoring system. The HPA evaluates
// all triggers.
func (r *parser) translateTriggers(m *manifestImport, all []*node, target *node) {
	isKafkaTrigger := func(t *node) bool {
		kind := t.get("type")
		return kind != nil && (kind.text == "kafka" || kind.text == "apache-kafka")
	}
	first := slices.IndexFunc(all, isKafkaTrigger)
	if m.hasKafkaTrigger = first >= 0; m.hasKafkaTrigger {
		m.translateKafkaTrigger(all[first])
	}
	for i, t := range all {
		kind := t.get("type")
		switch {
		case i == first:
		case kind == nil:
			r.errorf(t.pos, "a trigger has no type")
		case isKafkaTrigger(t):
			r.caveats = append(r.caveats, positionedMessage{t.pos, "a second kafka trigger is not modelled and is ignored; KEDA would use the trigger that requires the most replicas"})
		case kind.text == "cpu":
			m.importPodResources(target)
			if value := t.triggerMetadata("value"); value != nil && t.get("metricType") != nil && t.get("metricType").text == "AverageValue" {
				r.addCPUCoresTarget(m, value)
			} else if value != nil {
				r.addCPUUtilizationTarget(m, value.text, value.pos)
			}
		default:
			r.translateQueryTrigger(m, t, kind.text)
		}
	}
	if m.hasKafkaTrigger || len(m.metrics) == 0 {
		return
	}
	if i := slices.IndexFunc(m.metrics, func(f importedMetric) bool { return f.entries[0].value.text != "cpu" }); i >= 0 {
		m.metrics[i].definedByScenario = true
		m.metrics[i].convertToKEDATrigger()
		return
	}
	r.errorf(all[0].pos, "KEDA with only a cpu trigger is a plain HorizontalPodAutoscaler; replace from with kind: hpa, metric: cpu, target, min and max")
}

// triggerMetadata returns the value of a key in a trigger's metadata, or nil.
func (n *node) triggerMetadata(key string) *node {
	if metadata := n.get("metadata"); metadata != nil {
		return metadata.get(key)
	}
	return nil
}

// translateQueryTrigger translates a KEDA trigger that queries a monitoring system
// (prometheus_scaler.go, aws_cloudwatch_scaler.go, datadog_scaler.go).
func (r *parser) translateQueryTrigger(m *manifestImport, t *node, kind string) {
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
		m.skippedMetrics = append(m.skippedMetrics, positionedMessage{t.pos, "the trigger of type " + kind + " is not modelled; " + advice})
		return
	}
	query, threshold := t.triggerMetadata(keys.query), t.triggerMetadata(keys.threshold)
	if query == nil || threshold == nil {
		m.skippedMetrics = append(m.skippedMetrics, positionedMessage{t.pos, "the trigger of type " + kind + " needs both a " + keys.query + " and a " + keys.threshold})
		return
	}
	name := *query
	aggregation := aggregateSum
	if metricName, queryAggregation, understood := parseMetricQuery(query.text); understood {
		name.text, aggregation = metricName, queryAggregation
	}
	if m.scenarioNode.get("metric") != nil && m.overriddenMetric == nil && !m.hasKafkaTrigger {
		m.overriddenMetric = &name
	}
	if _, found := lookupMonitoringMetric(name.text); !found && m.overriddenMetric != &name {
		keda, _ := autoscale.FindKind("keda")
		m.skippedMetrics = append(m.skippedMetrics, positionedMessage{query.pos, "the metric in this query is not recognized; add what it measures next to from, such as `metric: total_lag` (one of " + strings.Join(keda.SupportedMetrics, ", ") + ")"})
		return
	}
	s, found := r.identifyMetric(m, &name)
	if !found {
		return
	}
	valueType := targetAverageValue
	if kind := t.get("metricType"); kind != nil && kind.text == "Value" {
		valueType = targetValue
	}
	if r.addMonitoringMetric(m, s, &name, threshold, aggregation, valueType); len(m.metrics) == 0 {
		return
	}
	if activation := t.triggerMetadata(keys.activation); activation != nil && !m.hasKafkaTrigger {
		unit := strings.TrimLeft(m.metrics[len(m.metrics)-1].entries[1].value.text, "0123456789.")
		m.setScalarKey("activationLagThreshold", activation.text+unit, activation.pos)
	}
}

// convertToKEDATrigger rewrites an HPA metric as the main trigger of a ScaledObject that has no
// kafka trigger.
func (f *importedMetric) convertToKEDATrigger() {
	for i := range f.entries {
		switch e := &f.entries[i]; e.key {
		case "metric":
			if e.value.text == "lag" { // Use total_lag, because KEDA caps only a kafka trigger's lag by the partition count.
				e.value.text = "total_lag"
			}
		case "target":
			e.key = "lag_threshold"
		}
	}
	if f.targetType == targetValue && len(f.entries) == 2 { // Set the metric type Value explicitly, because KEDA defaults to AverageValue.
		at := f.entries[0].pos
		f.entries = append(f.entries, mapEntry{"metric_type", at, &node{kind: scalarNode, pos: at, text: "value"}})
	}
}

func (m *manifestImport) translateKafkaTrigger(t *node) {
	m.handleKeys(t, "the trigger's ", map[string]keyHandler{
		"type": nil, "name": nil, "authenticationRef": nil,
		"metricType": m.copyToKeyHandler("metricType"), "useCachedMetrics": m.copyToKeyHandler("useCachedMetrics"),
		"metadata": func(metadata *node) {
			handlers := map[string]keyHandler{"topic": func(n *node) { m.lagTopic = n.text }}
			for _, key := range []string{
				"lagThreshold", "activationLagThreshold", "offsetResetPolicy", "allowIdleConsumers", "scaleToZeroOnInvalidOffset",
				"excludePersistentLag", "limitToPartitionsWithLag", "ensureEvenDistributionOfPartitions",
			} {
				handlers[key] = m.copyToKeyHandler(key)
			}
			for _, connection := range []string{
				"bootstrapServers", "bootstrapServersFromEnv", "consumerGroup", "consumerGroupFromEnv", "topicFromEnv", "version",
				"sasl", "tls", "saslTokenProvider", "awsRegion", "unsafeSsl",
			} {
				handlers[connection] = nil
			}
			m.handleKeys(metadata, "the trigger's ", handlers)
		},
	})
}

// warnAboutKEDAAnnotations warns that the annotations that pause KEDA are not modelled.
func (r *parser) warnAboutKEDAAnnotations(annotations *node) {
	if annotations == nil {
		return
	}
	for _, e := range annotations.entries {
		if name, keda := strings.CutPrefix(e.key, "autoscaling.keda.sh/"); keda && e.value.text != "false" {
			r.caveats = append(r.caveats, positionedMessage{e.pos, "the annotation " + name + " is not modelled, so the group is scaled as if it were not set"})
		}
	}
}
