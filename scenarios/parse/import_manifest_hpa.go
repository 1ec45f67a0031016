package parse

import (
	"errors"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// podAutoscaler translates a HorizontalPodAutoscaler (autoscaling/v2, v2beta2, v2beta1 or v1).
func (r *reader) podAutoscaler(m *manifest, n *node) {
	m.say("kind", "hpa", n.at)
	spec := n.get("spec")
	if spec == nil || spec.kind != mapNode {
		r.problem(n.at, "the HorizontalPodAutoscaler has no spec")
		return
	}
	var all []podMetric
	var share *node // of v1
	m.each(spec, "spec.", map[string]part{
		"scaleTargetRef": nil, "minReplicas": m.as("min"), "maxReplicas": m.as("max"), "behavior": m.as("behavior"),
		"targetCPUUtilizationPercentage": func(n *node) { share = n },
		"metrics": func(metrics *node) {
			for _, metric := range metrics.items {
				all = append(all, r.podMetric(metric))
			}
		},
	})
	var names []*node
	for _, x := range all {
		names = append(names, x.name)
	}
	m.rename(names)
	if share != nil || len(all) == 0 || slices.ContainsFunc(all, func(x podMetric) bool { return x.name != nil && x.name.text == "cpu" }) {
		m.pods(spec.get("scaleTargetRef"))
	}
	for _, x := range all {
		if x.name != nil && x.target != nil {
			r.followPods(m, x)
		}
	}
	switch {
	case share != nil:
		r.cpuShare(m, share.text, share.at)
	case len(all) == 0: // "If not set, the default metric will be set to 80% average CPU utilization" (HorizontalPodAutoscalerSpec)
		r.cpuShare(m, "80", spec.at)
	}
}

// podMetric is one of the metrics of a HorizontalPodAutoscaler.
type podMetric struct {
	kind         string
	name, target *node // nil where something is missing
	how          targetType
}

func (r *reader) podMetric(n *node) podMetric {
	kind := n.get("type")
	if kind == nil || kind.text == "" {
		r.problem(n.at, "a metric has no type")
		return podMetric{}
	}
	x := podMetric{kind: kind.text}
	if source := n.get(strings.ToLower(kind.text[:1]) + kind.text[1:]); source != nil {
		x.name = source.get("name")
		if old := source.get("metricName"); old != nil { // v2beta1
			x.name = old
		} else if metric := source.get("metric"); metric != nil {
			x.name = metric.get("name")
		}
		x.how, x.target = source.podTarget()
	}
	switch {
	case !slices.Contains([]string{"Resource", "ContainerResource", "Pods", "Object", "External"}, kind.text):
		r.problem(kind.at, "type: Kubernetes has no metrics of type %s; write Resource, ContainerResource, Pods, Object or External", kind.noun())
	case x.target == nil:
		r.problem(n.at, "the metric of type %s has no target", kind.text)
	case x.name == nil:
		r.problem(n.at, "the metric of type %s has no name", kind.text)
	}
	return x
}

// podTarget finds the target of a metric, and of which type it is.
func (n *node) podTarget() (targetType, *node) {
	for _, k := range []struct {
		name, old string // of v2beta1
		is        targetType
	}{{"averageUtilization", "targetAverageUtilization", utilization}, {"averageValue", "targetAverageValue", averageValue}, {"value", "targetValue", wholeValue}} {
		if target := n.get("target"); target != nil && target.get(k.name) != nil {
			return k.is, target.get(k.name)
		}
		if old := n.get(k.old); old != nil {
			return k.is, old
		}
	}
	return 0, nil
}

// followPods adds one of the metrics.
func (r *reader) followPods(m *manifest, x podMetric) {
	s, known := r.recognized(m, x.name)
	switch {
	case !known:
	case x.how == utilization:
		r.cpuShare(m, x.target.text, x.target.at)
	case x.kind == "Resource" || x.kind == "ContainerResource":
		r.cpuAmount(m, x.target)
	default:
		by := added // HPAs add up what is external, and prometheus-adapter's rules the rest
		if x.kind == "External" && strings.HasPrefix(x.name.text, "kafka.") {
			by = averaged
			if s.of == ofPartition && m.renamed == nil { // external_metrics.aggregator of its configuration
				m.notes = append(m.notes, note{x.name.at, quantity.Quote(x.name.text) + " is averaged over the partitions, as Datadog's cluster agent does by itself; if yours adds them up, write metric: lag beside from"})
			}
		}
		if x.kind == "Pods" {
			x.how = ofEachPod
		}
		r.follow(m, s, x.name, x.target, by, x.how)
	}
}

// cpuShare adds cpu with a share of what the pods request.
func (r *reader) cpuShare(m *manifest, percent string, at place) {
	m.follows("cpu", percent+" %", "", at, at)
	if !m.gives("requests") {
		r.doubts = append(r.doubts, note{at, "cpu: " + percent + " % is a share of the processor that a pod requests, and the file does not say how much that is. " +
			"Here it is a share of the time in which a member works. Write requests: 500m, say, beside from, or put the Deployment into the same file"})
	}
}

// cpuAmount adds cpu with a number of processors.
func (r *reader) cpuAmount(m *manifest, target *node) {
	amount, err := parseQuantity(target.text)
	if err != nil {
		r.problem(target.at, "the target of cpu: %s %v", quantity.Quote(target.text), err)
		return
	}
	requests := 1.0 // so that a share of it is a number of processors
	if !m.gives("requests") {
		m.say("requests", "1", target.at)
	} else if is, err := parseQuantity(m.given("requests").text); err == nil && is > 0 {
		requests = is
	}
	m.follows("cpu", plainNumberOf(100*amount/requests)+" %", "", target.at, target.at)
}

// parseQuantity reads a number of Kubernetes, such as 100k, 500m or 1Gi
// (k8s.io/apimachinery/pkg/api/resource/quantity.go).
func parseQuantity(text string) (float64, error) {
	factor := 1.0
	for _, suffix := range []quantity.Unit{
		{Name: "Ki", Factor: 1 << 10},
		{Name: "Mi", Factor: 1 << 20},
		{Name: "Gi", Factor: 1 << 30},
		{Name: "Ti", Factor: 1 << 40},
		{Name: "Pi", Factor: 1 << 50},
		{Name: "Ei", Factor: 1 << 60},
		{Name: "n", Factor: 1e-9},
		{Name: "u", Factor: 1e-6},
		{Name: "m", Factor: 1e-3},
		{Name: "k", Factor: 1e3},
		{Name: "M", Factor: 1e6},
		{Name: "G", Factor: 1e9},
		{Name: "T", Factor: 1e12},
		{Name: "P", Factor: 1e15},
		{Name: "E", Factor: 1e18},
	} {
		if number, has := strings.CutSuffix(text, suffix.Name); has {
			text, factor = number, suffix.Factor
			break
		}
	}
	v, err := quantity.DecodeNumber(text)
	if err != nil {
		return 0, errors.New("is not a number; write one such as 1000, 100k or 500m")
	}
	return v * factor, nil
}
