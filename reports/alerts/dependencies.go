package alerts

import (
	"fmt"
	"slices"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// upstreamRules lists the rules whose output (recorded series or ALERTS) a PromQL selector may
// read. Selectors with the same matchers for the metric name and alert name share one value.
type upstreamRules struct {
	rules        []*rule
	maxRuleIndex int // highest index of these rules in Rules.orderedRules; -1 if there are none
}

// A ruleNameIndex finds Prometheus rules by the metric name or alert name that they write.
type ruleNameIndex struct {
	names       []string // metric or alert names, in the order of the rule files
	rulesByName map[string][]*rule
}

func (x *ruleNameIndex) add(name string, r *rule) {
	if x.rulesByName == nil {
		x.rulesByName = map[string][]*rule{}
	}
	if x.rulesByName[name] == nil {
		x.names = append(x.names, name)
	}
	x.rulesByName[name] = append(x.rulesByName[name], r)
}

// find returns the rules whose name satisfies the matchers for the given label.
func (x *ruleNameIndex) find(matchers []*labels.Matcher, label string) (found []*rule) {
	names := x.names
	if name, ok := equalityMatcherValue(matchers, label); ok {
		names = []string{name}
	}
	for _, name := range names {
		if acceptsLabelValue(matchers, label, name) {
			found = append(found, x.rulesByName[name]...)
		}
	}
	return found
}

func equalityMatcherValue(matchers []*labels.Matcher, label string) (string, bool) {
	for _, m := range matchers {
		if m.Name == label && m.Type == labels.MatchEqual {
			return m.Value, true
		}
	}
	return "", false
}

// resolveUpstreamRules finds, for every PromQL selector, the rules whose output it may read.
func (r *Rules) resolveUpstreamRules() {
	var alerting ruleNameIndex
	for _, x := range r.orderedRules {
		if x.Record != "" {
			r.recordingRules.add(x.Record, x)
		} else {
			alerting.add(x.Alert, x)
		}
	}
	r.upstreamBySelector = map[*parser.VectorSelector]*upstreamRules{}
	shared := map[string]*upstreamRules{}
	for _, x := range r.orderedRules {
		for _, s := range x.selectors {
			matchers := slices.DeleteFunc(slices.Clone(s.LabelMatchers), func(m *labels.Matcher) bool {
				return m.Name != model.MetricNameLabel && m.Name != model.AlertNameLabel
			})
			key := fmt.Sprint(matchers)
			if shared[key] == nil {
				shared[key] = &upstreamRules{
					rules: r.recordingRules.find(matchers, model.MetricNameLabel), maxRuleIndex: -1,
				}
				if acceptsLabelValue(matchers, model.MetricNameLabel, alertsMetricName) {
					shared[key].rules = append(shared[key].rules, alerting.find(matchers, model.AlertNameLabel)...)
				}
			}
			r.upstreamBySelector[s] = shared[key]
		}
	}
}

// sortByDependency places each rule group after the groups whose series it reads. Prometheus itself
// evaluates groups concurrently, in no defined order.
func (r *Rules) sortByDependency() {
	r.resolveUpstreamRules()
	waiting := map[int][]*rule{} // rules not yet placed, keyed by rule group number
	for _, x := range r.orderedRules {
		waiting[x.ruleGroupNumber] = append(waiting[x.ruleGroupNumber], x)
	}
	var ordered []*rule
	var sources []*upstreamRules
	visited := map[*upstreamRules]int{} // number of rules visited so far in each list of upstream rules
	var add func(group int)
	add = func(group int) {
		groupRules := waiting[group]
		delete(waiting, group)
		for _, x := range groupRules {
			for _, s := range x.selectors {
				for f := r.upstreamBySelector[s]; visited[f] < len(f.rules); {
					visited[f]++
					if visited[f] == 1 {
						sources = append(sources, f)
					}
					add(f.rules[visited[f]-1].ruleGroupNumber)
				}
			}
		}
		ordered = append(ordered, groupRules...)
	}
	for _, x := range r.orderedRules {
		add(x.ruleGroupNumber)
	}
	r.orderedRules = ordered
	r.markDependencies(sources)
}

// markDependencies marks the rules whose output another rule reads. It also determines whether any
// rule reads its own output or the output of a later rule.
func (r *Rules) markDependencies(sources []*upstreamRules) {
	for i, x := range r.orderedRules {
		x.index = i
	}
	for _, f := range sources {
		for _, w := range f.rules {
			w.isReadByRules = true
			f.maxRuleIndex = max(f.maxRuleIndex, w.index)
		}
	}
	r.needsLockstepEvaluation = slices.ContainsFunc(r.orderedRules, func(x *rule) bool {
		return slices.ContainsFunc(x.selectors, func(s *parser.VectorSelector) bool {
			return r.upstreamBySelector[s].maxRuleIndex >= x.index
		})
	})
}
