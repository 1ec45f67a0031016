package scenarios

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
)

// fileFollowed is a further metric of a HorizontalPodAutoscaler.
type fileFollowed struct {
	metric, target, kind value[string]
}

func followedShape(f *fileFollowed) shape {
	return shape{"a further metric", []field{
		{"metric", "what it follows too", true, metricForm(&f.metric)},
		{"target", "with the metric's unit", true, textForm(&f.target)},
		{"metric_type", "as that of the first metric", false, wordForm(&f.kind, word[string]{"average_value", "average_value"}, word[string]{"value", "value"})},
	}}
}

func metricForm(dst *value[string]) form {
	var words []word[string]
	for _, name := range autoscale.SignalNames() {
		words = append(words, word[string]{name, name})
	}
	return wordForm(dst, words...)
}

// also resolves the further metrics.
func (s *resolver) also(f *fileAutoscaler) (all []autoscale.Followed) {
	for i := range f.also.is {
		x := &f.also.is[i].is
		if !x.metric.known || !x.target.known {
			continue
		}
		target, err := parseInMetric(x.target.is, x.metric.is)
		switch {
		case err != nil:
			s.problem(x.target.node.at, "target: %s %v", shown(x.target.is), err)
		case target <= 0:
			s.problem(x.target.node.at, "target: it is 0; write one above 0")
		}
		all = append(all, autoscale.Followed{Metric: x.metric.is, Type: x.kind.is, Target: target})
	}
	return all
}

// processor makes one factor of what a member's pod requests and may use: what Kubernetes shows of
// a member that works all the time. A thread that works takes a processor.
func (g *Group) processor() {
	p := g.Autoscaler.Parameters
	requests, limits := p["requests"], p["limits"]
	delete(p, "requests")
	delete(p, "limits")
	if requests == 0 { // the API server takes the limit (pkg/apis/core/v1/defaults.go)
		requests = limits
	}
	if requests == 0 || !slices.Contains(g.Autoscaler.Metrics(), "cpu") {
		return
	}
	uses := float64(max(1, g.Processing.Threads) * g.PerPod())
	if limits > 0 {
		uses = min(uses, limits)
	}
	p["busy_shows"] = uses / requests
}
