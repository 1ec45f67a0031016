package alerts

import (
	"fmt"
	"slices"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// A feed is the rules whose output a selector may match: recorded series, or ALERTS. Selectors with
// the same matchers for the metric name and the alert name share one.
type feed struct {
	writers []*rule
	last    int // the highest index of a writer; -1 without writers
}

// A ruleIndex finds rules by the name that they write.
type ruleIndex struct {
	names []string // in the order of the files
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

// find returns the rules whose name the matchers accept as the value of a label.
func (x *ruleIndex) find(matchers []*labels.Matcher, label string) (found []*rule) {
	names := x.names
	if name, ok := requiredValue(matchers, label); ok {
		names = []string{name}
	}
	for _, name := range names {
		if admits(matchers, label, name) {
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

// link finds the feed of every selector.
func (r *Rules) link() {
	var alerting ruleIndex
	for _, x := range r.all {
		if x.Record != "" {
			r.recording.add(x.Record, x)
		} else {
			alerting.add(x.Alert, x)
		}
	}
	r.feeds = map[*parser.VectorSelector]*feed{}
	shared := map[string]*feed{}
	for _, x := range r.all {
		for _, s := range x.selectors {
			matchers := slices.DeleteFunc(slices.Clone(s.LabelMatchers), func(m *labels.Matcher) bool {
				return m.Name != model.MetricNameLabel && m.Name != model.AlertNameLabel
			})
			key := fmt.Sprint(matchers)
			if shared[key] == nil {
				shared[key] = &feed{writers: r.recording.find(matchers, model.MetricNameLabel), last: -1}
				if admits(matchers, model.MetricNameLabel, alertsName) {
					shared[key].writers = append(shared[key].writers, alerting.find(matchers, model.AlertNameLabel)...)
				}
			}
			r.feeds[s] = shared[key]
		}
	}
}

// order puts each group behind those whose series it reads. Prometheus evaluates groups side by side, in no order.
func (r *Rules) order() {
	r.link()
	waiting := map[int][]*rule{} // by group
	for _, x := range r.all {
		waiting[x.group] = append(waiting[x.group], x)
	}
	var ordered []*rule
	var feeds []*feed
	visited := map[*feed]int{} // how many of its writers
	var add func(group int)
	add = func(group int) {
		own := waiting[group]
		delete(waiting, group)
		for _, x := range own {
			for _, s := range x.selectors {
				for f := r.feeds[s]; visited[f] < len(f.writers); {
					if visited[f]++; visited[f] == 1 {
						feeds = append(feeds, f)
					}
					add(f.writers[visited[f]-1].group)
				}
			}
		}
		ordered = append(ordered, own...)
	}
	for _, x := range r.all {
		add(x.group)
	}
	r.all = ordered
	r.markDependencies(feeds)
}

// markDependencies notes which rules are read, and whether a rule reads itself or a later one.
func (r *Rules) markDependencies(feeds []*feed) {
	for i, x := range r.all {
		x.index = i
	}
	for _, f := range feeds {
		for _, w := range f.writers {
			w.read, f.last = true, max(f.last, w.index)
		}
	}
	r.tangled = slices.ContainsFunc(r.all, func(x *rule) bool {
		return slices.ContainsFunc(x.selectors, func(s *parser.VectorSelector) bool { return r.feeds[s].last >= x.index })
	})
}
