package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// translateHPA translates a HorizontalPodAutoscaler (autoscaling/v2, v2beta2, v2beta1 or v1).
func (r *Importer) translateHPA(m *manifestImport, n *node) {
	m.setScalarKey("kind", "hpa", n.Position)
	spec := n.Use("spec")
	var all []hpaMetric
	var cpuPercent *node // Target CPU utilization in percent; only autoscaling/v1 has this field.
	m.handleKeys(spec, "spec.", map[string]keyHandler{
		"scaleTargetRef":                 nil,
		"minReplicas":                    m.copyToKeyHandler("min"),
		"maxReplicas":                    m.copyToKeyHandler("max"),
		"behavior":                       m.copyToKeyHandler("behavior"),
		"targetCPUUtilizationPercentage": func(n *node) { cpuPercent = n },
		"metrics": func(metrics *node) {
			all = append(all, lists.Map(metrics.Items, r.parseHPAMetric)...)
		},
	})
	names := lists.Map(all, func(x hpaMetric) *node { return x.name })
	m.selectOverriddenMetric(names)
	if cpuPercent != nil || len(all) == 0 ||
		slices.ContainsFunc(all, func(x hpaMetric) bool { return x.name.HasText("cpu") }) {
		m.importPodResources(spec.Use("scaleTargetRef"))
	}
	for _, x := range all {
		if x.name != nil && x.target != nil {
			r.addHPAMetric(m, x)
		}
	}
	switch {
	case cpuPercent != nil:
		r.addCPUUtilizationTarget(m, cpuPercent.Text, cpuPercent.Position)
	case len(all) == 0: // Without metrics, Kubernetes defaults to 80 % average CPU (HorizontalPodAutoscalerSpec).
		r.addCPUUtilizationTarget(m, "80", spec.Position)
	}
}

// hpaMetric is one metric of a HorizontalPodAutoscaler.
type hpaMetric struct {
	sourceType   string
	name, target *node // metric name and target value; nil if the manifest omits them
	targetType   hpaTargetType
}

func (r *Importer) parseHPAMetric(n *node) hpaMetric {
	kind := n.Use("type")
	if kind == nil || kind.Text == "" {
		r.errorf(n.Position, "a metric has no type")
		return hpaMetric{}
	}
	x := hpaMetric{sourceType: kind.Text}
	if source := n.Use(strings.ToLower(kind.Text[:1]) + kind.Text[1:]); source != nil {
		x.name = source.Use("name")
		if old := source.Use("metricName"); old != nil { // In autoscaling/v2beta1, the name is in the metricName field.
			x.name = old
		} else if metric := source.Use("metric"); metric != nil {
			x.name = metric.Use("name")
		}
		x.targetType, x.target = hpaMetricTarget(source)
	}
	switch {
	case !slices.Contains([]string{"Resource", "ContainerResource", "Pods", "Object", "External"}, kind.Text):
		r.errorf(kind.Position,
			"type: %s is not a Kubernetes metric type; use Resource, ContainerResource, Pods, Object or External",
			scenariotree.Describe(kind))
	case x.target == nil:
		r.errorf(n.Position, "the metric of type %s has no target", kind.Text)
	case x.name == nil:
		r.errorf(n.Position, "the metric of type %s has no name", kind.Text)
	}
	return x
}

func hpaMetricTarget(n *node) (hpaTargetType, *node) {
	for _, k := range []struct {
		name, v2beta1Name string // field names in autoscaling/v2 and v2beta1
		targetType        hpaTargetType
	}{
		{"averageUtilization", "targetAverageUtilization", targetUtilization},
		{"averageValue", "targetAverageValue", targetAverageValue},
		{"value", "targetValue", targetValue},
	} {
		if value := cmp.Or(n.Use("target", k.name), n.Use(k.v2beta1Name)); value != nil {
			return k.targetType, value
		}
	}
	return 0, nil
}

// addHPAMetric translates one metric of a HorizontalPodAutoscaler and adds it to m.
func (r *Importer) addHPAMetric(m *manifestImport, x hpaMetric) {
	s, known := r.identifyMetric(m, x.name)
	switch {
	case !known:
	case x.targetType == targetUtilization:
		r.addCPUUtilizationTarget(m, x.target.Text, x.target.Position)
	case x.sourceType == "Resource" || x.sourceType == "ContainerResource":
		r.addCPUCoresTarget(m, x.target)
	default:
		// Sum by default, as the HPA does for external metrics and prometheus-adapter for the rest.
		aggregation := aggregateSum
		if x.sourceType == "External" && strings.HasPrefix(x.name.Text, "kafka.") {
			aggregation = aggregateAverage
			// Warn, because Datadog's averaging is only a default (external_metrics.aggregator).
			if s.granularity == perPartition && m.overriddenMetric == nil {
				m.warnings.add(x.name.Position,
					quantity.Quote(x.name.Text)+" is averaged over the partitions, "+
						"as the Datadog Cluster Agent does by default; if yours sums them, "+
						"add `metric: lag` next to from")
			}
		}
		if x.sourceType == "Pods" {
			x.targetType = targetPerPod
		}
		r.addMonitoringMetric(m, s, x.name, x.target, aggregation, x.targetType)
	}
}

// addCPUUtilizationTarget adds a CPU metric whose target is a percentage of the pod's CPU request.
func (r *Importer) addCPUUtilizationTarget(m *manifestImport, percent string, pos position) {
	m.addMetric("cpu", percent+" %", "", pos, pos)
	if !m.hasKey("requests") {
		r.caveats.add(pos, "cpu: "+
			percent+" % is relative to the pod's CPU request, which the file does not give, "+
			"so it is treated as the fraction of time that a "+
			"consumer is busy. Add the request next to from, such as `requests: 500m`, "+
			"or put the Deployment in the same file")
	}
}

// addCPUCoresTarget adds a CPU metric whose target is an absolute number of cores.
func (r *Importer) addCPUCoresTarget(m *manifestImport, target *node) {
	amount, err := quantity.DecodeKubernetes(target.Text)
	if err != nil {
		r.errorf(target.Position, "the cpu target %s %v", quantity.Quote(target.Text), err)
		return
	}
	requests := 1.0 // Default to a CPU request of 1 core, so that utilization equals cores used.
	if !m.hasKey("requests") {
		m.setScalarKey("requests", "1", target.Position)
	} else if parsed, err := quantity.DecodeKubernetes(m.effectiveValue("requests").Text); err == nil && parsed > 0 {
		requests = parsed
	}
	m.addMetric("cpu", format.Decimal(100*amount/requests)+" %", "", target.Position, target.Position)
}
