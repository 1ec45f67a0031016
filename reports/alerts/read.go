// Package alerts evaluates Prometheus' rules on the scrapes of a run. Expressions, rule files and templates are
// Prometheus' own code. That brings net/http with it, which is why the package stands outside the core, and is given to
// the models as a function.
//
// What an alert does from one evaluation to the next (state.go) follows Prometheus' manual, "Alerting rules"; its package
// rules would bring the SDKs of three clouds. TestAgainstPromtool holds the two together.
package alerts

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"
	"go.yaml.in/yaml/v3"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Rules are those of some files. They never change, and several runs may evaluate them at a time.
type Rules struct {
	all   []*rule // in the order of their evaluation
	count int     // of alerting ones
	// tangled is that a rule reads what it or a later one has written before, so that all have to go step by step.
	tangled   bool
	recording ruleIndex
	feeds     map[*parser.VectorSelector]*feed
}

// A rule is one that records or alerts.
type rule struct {
	rulefmt.Rule
	*query
	index    int // in Rules.all
	number   int // among the alerting ones, from 1
	group    int
	interval time.Duration // 0: the scrape's
	delay    time.Duration // query_offset
	limit    int
	read     bool // some rule reads what it writes
}

// A reading is files on their way to Rules.
type reading struct {
	rules    Rules
	file     string
	groups   int
	problems []scenario.Problem
}

// Read reads rule files of Prometheus, and PrometheusRules of its operator. It returns all that is wrong with them, and then no Rules.
func Read(files []scenario.RuleFile) (*Rules, []scenario.Problem) {
	var r reading
	for _, f := range files {
		r.read(f)
	}
	if len(r.problems) > 0 {
		return nil, r.problems
	}
	r.rules.order()
	return &r.rules, nil
}

// Alerting is how many of the rules are.
func (r *Rules) Alerting() int { return r.count }

func (r *reading) problem(at *yaml.Node, format string, args ...any) {
	r.problems = append(r.problems, scenario.Problem{File: r.file, Line: at.Line, Column: at.Column, Message: fmt.Sprintf(format, args...)})
}

func (r *reading) read(f scenario.RuleFile) {
	r.file = f.Name
	before := len(r.rules.all) + len(r.problems)
	for decoder := yaml.NewDecoder(strings.NewReader(f.Text)); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			r.problem(&yaml.Node{}, "%s", yamlWords(err))
			break
		}
		r.document(document.Content[0])
	}
	if len(r.rules.all)+len(r.problems) == before {
		r.problem(&yaml.Node{}, "there is no rule in it; a rule file begins with groups:, a manifest has kind: PrometheusRule")
	}
}

// yamlWords are an error of the YAML reader in one line.
func yamlWords(err error) string {
	return strings.Join(strings.Fields(strings.NewReplacer("yaml: ", "", "unmarshal errors:", "").Replace(err.Error())), " ")
}

// entry is the value of a map's key; an empty node where there is none.
func entry(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return aliased(n.Content[i+1])
		}
	}
	return &yaml.Node{}
}

func aliased(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		return n.Alias
	}
	return n
}

// document reads a rule file, a PrometheusRule, or a list of them as kubectl prints it.
func (r *reading) document(root *yaml.Node) {
	switch kind := entry(root, "kind").Value; {
	case kind == "PrometheusRule":
		root = entry(root, "spec")
	case strings.HasSuffix(kind, "List"):
		for _, item := range entry(root, "items").Content {
			r.document(item)
		}
		return
	case kind != "":
		return
	}
	r.keys(root, "groups", "namespace") // the second is Mimir's
	groups := entry(root, "groups")
	if groups.Kind == yaml.MappingNode {
		r.problem(groups, "groups is a map; write a list, as in groups: [{name: kafka, rules: [...]}]")
		return
	}
	names := map[string]bool{}
	for _, g := range groups.Content {
		if name := entry(aliased(g), "name").Value; name == "" || names[name] {
			r.problem(g, "a group needs a name of its own")
		} else {
			names[name] = true
		}
		r.group(aliased(g))
	}
}

// keys refuses those that Prometheus does.
func (r *reading) keys(n *yaml.Node, known ...string) {
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if key := n.Content[i]; key.Value != "<<" && !slices.Contains(known, key.Value) {
			r.problem(key, "there is no key %q here; there are %s", key.Value, strings.Join(known, ", "))
		}
	}
}

func (r *reading) group(n *yaml.Node) {
	r.keys(n, "name", "rules", "interval", "query_offset", "limit", "labels", "partial_response_strategy") // the last is Thanos'
	var g struct {
		Interval, Delay model.Duration
		Limit           int
		Labels          map[string]string
		Rules           []yaml.Node
	}
	if err := errors.Join(n.Decode(&g), entry(n, "query_offset").Decode(&g.Delay)); err != nil {
		r.problem(n, "%s", yamlWords(err))
		return
	}
	if g.Interval != 0 && time.Duration(g.Interval) < time.Second {
		r.problem(entry(n, "interval"), "interval: %s is less than the 1s that is simulated at least", g.Interval)
	}
	r.groups++
	for i := range g.Rules {
		one := &rule{group: r.groups, interval: time.Duration(g.Interval), delay: time.Duration(g.Delay), limit: g.Limit}
		if !r.rule(aliased(&g.Rules[i]), one) {
			continue
		}
		own := one.Labels
		one.Labels = map[string]string{}
		maps.Copy(one.Labels, g.Labels)
		maps.Copy(one.Labels, own)
		if one.Alert != "" {
			r.rules.count++
			one.number = r.rules.count
		}
		r.rules.all = append(r.rules.all, one)
	}
}

// rule reads one, and reports whether nothing is wrong with it.
func (r *reading) rule(n *yaml.Node, one *rule) bool {
	r.keys(n, "alert", "record", "expr", "for", "keep_firing_for", "labels", "annotations")
	if err := n.Decode(&one.Rule); err != nil {
		r.problem(n, "%s", yamlWords(err))
		return false
	}
	// Prometheus names templates after their alert, and text/template uses that name as a format string.
	unnamed := one.Rule
	if unnamed.Alert != "" {
		unnamed.Alert = "rule"
	}
	wrong := unnamed.Validate(rulefmt.RuleNode{}, model.UTF8Validation, promQL())
	for i := range wrong {
		at, words := n, strings.Replace(wrong[i].Unwrap().Error(), "template: __alert_rule:", "template line ", 1)
		if strings.HasPrefix(words, "could not parse expression") {
			at = entry(n, "expr")
		}
		r.problem(at, "%s", strings.TrimPrefix(one.Alert+one.Record+": "+words, ": "))
	}
	if len(wrong) > 0 {
		return false
	}
	var err error
	if one.query, err = newQuery(one.Expr); err != nil {
		r.problem(entry(n, "expr"), "%s: %v", one.Alert+one.Record, err)
	}
	return err == nil
}

// promQL is the language as a Prometheus without feature flags has it.
func promQL() parser.Parser { return parser.NewParser(parser.Options{}) }
