package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
)

// scaledObject translates a ScaledObject of KEDA (keda.sh/v1alpha1) with a trigger of type
// kafka. Most of its keys are keys of the language.
func (r *reader) scaledObject(m *manifest, n *node) {
	m.say("kind", "keda", n.at)
	spec := n.get("spec")
	if spec == nil || spec.kind != mapNode {
		r.problem(n.at, "the ScaledObject has no spec")
		return
	}
	if metadata := n.get("metadata"); metadata != nil {
		r.paused(metadata.get("annotations"))
	}
	triggers := spec.get("triggers")
	m.each(spec, "spec.", map[string]part{
		"scaleTargetRef": nil, "triggers": nil,
		"pollingInterval": m.as("pollingInterval"), "cooldownPeriod": m.as("cooldownPeriod"),
		"idleReplicaCount": m.as("idleReplicaCount"), "minReplicaCount": m.as("min"), "maxReplicaCount": m.as("max"),
		"advanced": func(advanced *node) {
			m.each(advanced, "spec.advanced.", map[string]part{
				"restoreToOriginalReplicaCount": nil, // when the ScaledObject is deleted
				"scalingModifiers": func(n *node) {
					r.doubts = append(r.doubts, note{n.at, "a formula over triggers is not modelled: here each of them counts as it is"})
				},
				"horizontalPodAutoscalerConfig": func(config *node) {
					m.each(config, "spec.advanced.horizontalPodAutoscalerConfig.", map[string]part{"name": nil, "behavior": m.as("behavior")})
				},
			})
		},
	})
	if triggers != nil {
		r.triggers(m, triggers.items, spec.get("scaleTargetRef"))
	}
	if len(m.metrics)+len(m.left) == 0 && !m.reads {
		r.problem(n.at, "the ScaledObject has no trigger that is modelled: write one of type kafka")
	}
}

// triggers translates what a ScaledObject follows: the lag that KEDA itself reads where it has such a
// trigger, and what other triggers ask of somebody's monitoring. The HPA takes them all.
func (r *reader) triggers(m *manifest, all []*node, target *node) {
	ofKafka := func(t *node) bool {
		kind := t.get("type")
		return kind != nil && (kind.text == "kafka" || kind.text == "apache-kafka")
	}
	first := slices.IndexFunc(all, ofKafka)
	if m.reads = first >= 0; m.reads {
		m.kafkaTrigger(all[first])
	}
	for i, t := range all {
		kind := t.get("type")
		switch {
		case i == first:
		case kind == nil:
			r.problem(t.at, "a trigger has no type")
		case ofKafka(t):
			r.doubts = append(r.doubts, note{t.at, "a second trigger of type kafka is not modelled, and left out: KEDA takes the largest answer of all triggers"})
		case kind.text == "cpu":
			m.pods(target)
			if value := t.metadata("value"); value != nil && t.get("metricType") != nil && t.get("metricType").text == "AverageValue" {
				r.cpuAmount(m, value)
			} else if value != nil {
				r.cpuShare(m, value.text, value.at)
			}
		default:
			r.queryTrigger(m, t, kind.text)
		}
	}
	if m.reads || len(m.metrics) == 0 {
		return
	}
	if i := slices.IndexFunc(m.metrics, func(f followed) bool { return f.entries[0].value.text != "cpu" }); i >= 0 {
		m.metrics[i].own = true
		m.metrics[i].asTrigger()
		return
	}
	r.problem(all[0].at, "KEDA with a trigger of type cpu alone is a HorizontalPodAutoscaler; write kind: hpa, metric: cpu and its target, min and max in the place of from")
}

// metadata is a value of a trigger.
func (n *node) metadata(key string) *node {
	if metadata := n.get("metadata"); metadata != nil {
		return metadata.get(key)
	}
	return nil
}

// queryTrigger translates a trigger that asks somebody's monitoring (prometheus_scaler.go,
// aws_cloudwatch_scaler.go, datadog_scaler.go).
func (r *reader) queryTrigger(m *manifest, t *node, kind string) {
	keys, known := map[string]struct{ query, threshold, activation string }{
		"prometheus":     {"query", "threshold", "activationThreshold"},
		"aws-cloudwatch": {"metricName", "targetMetricValue", "activationTargetMetricValue"},
		"datadog":        {"query", "queryValue", "activationQueryValue"},
	}[kind]
	if !known {
		m.left = append(m.left, note{t.at, "the trigger of type " + kind + " is not modelled; one of type kafka is"})
		return
	}
	query, threshold := t.metadata(keys.query), t.metadata(keys.threshold)
	if query == nil || threshold == nil {
		m.left = append(m.left, note{t.at, "the trigger of type " + kind + " has no " + keys.query + " with a " + keys.threshold})
		return
	}
	name := *query
	by := added
	if is, series, understood := queried(query.text); understood {
		name.text, by = is, series
	}
	if m.own.get("metric") != nil && m.renamed == nil && !m.reads {
		m.renamed = &name
	}
	if _, found := signalCalled(name.text); !found && m.renamed != &name {
		keda, _ := autoscale.Find("keda")
		m.left = append(m.left, note{query.at, "this query asks for no metric that is known here; say what it measures in the scenario, beside from, as in metric: total_lag (one of " + strings.Join(keda.Metrics, ", ") + ")"})
		return
	}
	s, found := r.recognized(m, &name)
	if !found {
		return
	}
	how := averageValue
	if kind := t.get("metricType"); kind != nil && kind.text == "Value" {
		how = wholeValue
	}
	if r.follow(m, s, &name, threshold, by, how); len(m.metrics) == 0 {
		return
	}
	if activation := t.metadata(keys.activation); activation != nil && !m.reads {
		unit := strings.TrimLeft(m.metrics[len(m.metrics)-1].entries[1].value.text, "0123456789.")
		m.say("activationLagThreshold", activation.text+unit, activation.at)
	}
}

// asTrigger makes the first metric of an HPA the trigger of a ScaledObject without one of Kafka.
func (f *followed) asTrigger() {
	for i := range f.entries {
		switch e := &f.entries[i]; e.key {
		case "metric":
			if e.value.text == "lag" { // as exporters see it, and not cut at the partitions
				e.value.text = "total_lag"
			}
		case "target":
			e.key = "lag_threshold"
		}
	}
	if f.how == wholeValue && len(f.entries) == 2 { // which KEDA wants to be told
		at := f.entries[0].at
		f.entries = append(f.entries, entry{"metric_type", at, &node{kind: scalarNode, at: at, text: "value"}})
	}
}

func (m *manifest) kafkaTrigger(t *node) {
	m.each(t, "the trigger's ", map[string]part{
		"type": nil, "name": nil, "authenticationRef": nil,
		"metricType": m.as("metricType"), "useCachedMetrics": m.as("useCachedMetrics"),
		"metadata": func(metadata *node) {
			parts := map[string]part{"topic": func(n *node) { m.topic = n.text }}
			for _, own := range []string{
				"lagThreshold", "activationLagThreshold", "offsetResetPolicy", "allowIdleConsumers", "scaleToZeroOnInvalidOffset",
				"excludePersistentLag", "limitToPartitionsWithLag", "ensureEvenDistributionOfPartitions",
			} {
				parts[own] = m.as(own)
			}
			for _, connection := range []string{
				"bootstrapServers", "bootstrapServersFromEnv", "consumerGroup", "consumerGroupFromEnv", "topicFromEnv", "version",
				"sasl", "tls", "saslTokenProvider", "awsRegion", "unsafeSsl",
			} {
				parts[connection] = nil
			}
			m.each(metadata, "the trigger's ", parts)
		},
	})
}

// paused tells of the annotations that stop KEDA.
func (r *reader) paused(annotations *node) {
	if annotations == nil {
		return
	}
	for _, e := range annotations.entries {
		if name, keda := strings.CutPrefix(e.key, "autoscaling.keda.sh/"); keda && e.value.text != "false" {
			r.doubts = append(r.doubts, note{e.at, "the annotation " + name + " is not modelled: the group is scaled all the same"})
		}
	}
}
