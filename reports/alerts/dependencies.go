package alerts

import (
	"fmt"
	"slices"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// A ruleSource is the set of rules whose output (recorded series or ALERTS) a selector may match.
// Selectors with the same matchers for the metric name and alert name share one ruleSource.
type ruleSource struct {
	writers         []*rule
	lastWriterIndex int // highest rule index among the writers; -1 if there are none
}

// A ruleIndex finds rules by the metric or alert name that they write.
type ruleIndex struct {
	names []string // in file order
	rules map[string][]*rule
}

func (x *ruleIndex) add(name string, r *rule) {
	if x.rules == nil {
		x.rules = map[string][]*rule{}
	}
	if x.rules[name] == nil {
		x.names = append(x.names, name)
	}
	x.rules[name] = append(x.rules[name], r)
}

// find returns the rules whose name satisfies the matchers for the given label.
func (x *ruleIndex) find(matchers []*labels.Matcher, label string) (found []*rule) {
	names := x.names
	if name, ok := requiredValue(matchers, label); ok {
		names = []string{name}
	}
	for _, name := range names {
		if acceptsLabelValue(matchers, label, name) {
			found = append(found, x.rules[name]...)
		}
	}
	return found
}

// requiredValue returns the value of an equality matcher for a label.
func requiredValue(matchers []*labels.Matcher, label string) (string, bool) {
	for _, m := range matchers {
		if m.Name == label && m.Type == labels.MatchEqual {
			return m.Value, true
		}
	}
	return "", false
}

// linkSelectors assigns every selector its ruleSource.
func (r *Rules) linkSelectors() {
	var alerting ruleIndex
	for _, x := range r.all {
		if x.Record != "" {
			r.recording.add(x.Record, x)
		} else {
			alerting.add(x.Alert, x)
		}
	}
	r.sources = map[*parser.VectorSelector]*ruleSource{}
	shared := map[string]*ruleSource{}
	for _, x := range r.all {
		for _, s := range x.selectors {
			matchers := slices.DeleteFunc(slices.Clone(s.LabelMatchers), func(m *labels.Matcher) bool {
				return m.Name != model.MetricNameLabel && m.Name != model.AlertNameLabel
			})
			key := fmt.Sprint(matchers)
			if shared[key] == nil {
				shared[key] = &ruleSource{writers: r.recording.find(matchers, model.MetricNameLabel), lastWriterIndex: -1}
				if acceptsLabelValue(matchers, model.MetricNameLabel, alertsMetricName) {
					shared[key].writers = append(shared[key].writers, alerting.find(matchers, model.AlertNameLabel)...)
				}
			}
			r.sources[s] = shared[key]
		}
	}
}

// sortByDependency places each rule group after the groups whose series it reads. Prometheus itself
// evaluates groups concurrently, in no defined order.
func (r *Rules) sortByDependency() {
	r.linkSelectors()
	waiting := map[int][]*rule{} // keyed by rule group
	for _, x := range r.all {
		waiting[x.group] = append(waiting[x.group], x)
	}
	var ordered []*rule
	var sources []*ruleSource
	visited := map[*ruleSource]int{} // number of writers visited so far
	var add func(group int)
	add = func(group int) {
		groupRules := waiting[group]
		delete(waiting, group)
		for _, x := range groupRules {
			for _, s := range x.selectors {
				for f := r.sources[s]; visited[f] < len(f.writers); {
					if visited[f]++; visited[f] == 1 {
						sources = append(sources, f)
					}
					add(f.writers[visited[f]-1].group)
				}
			}
		}
		ordered = append(ordered, groupRules...)
	}
	for _, x := range r.all {
		add(x.group)
	}
	r.all = ordered
	r.markDependencies(sources)
}

// markDependencies records which rules' output is read, and whether any rule reads its own output
// or that of a later rule.
func (r *Rules) markDependencies(sources []*ruleSource) {
	for i, x := range r.all {
		x.index = i
	}
	for _, f := range sources {
		for _, w := range f.writers {
			w.hasReaders, f.lastWriterIndex = true, max(f.lastWriterIndex, w.index)
		}
	}
	r.needsLockstep = slices.ContainsFunc(r.all, func(x *rule) bool {
		return slices.ContainsFunc(x.selectors, func(s *parser.VectorSelector) bool { return r.sources[s].lastWriterIndex >= x.index })
	})
}
