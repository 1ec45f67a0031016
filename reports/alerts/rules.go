// Package alerts evaluates Prometheus rules on the scrapes of a run. It uses Prometheus' own code
// for expressions, rule files and templates. That code links net/http, so the core packages do not
// import this one; the models receive it as a function.
//
// The alert state machine (state.go) is reimplemented from "Alerting rules" in the Prometheus
// manual, because Prometheus' rules package would link three cloud SDKs. TestAgainstPromtool checks
// that both behave the same.
package alerts

import (
	"cmp"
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

// Rules holds the rules parsed from a set of files. It is immutable, so several runs may evaluate
// it concurrently.
type Rules struct {
	orderedRules      []*rule // recording and alerting rules, in evaluation order
	alertingRuleCount int     // number of alerting rules
	// needsLockstepEvaluation is true if a rule reads its own earlier output or that of a later rule, so that
	// all rules must advance one evaluation at a time.
	needsLockstepEvaluation bool
	recordingRules          ruleNameIndex
	upstreamBySelector      map[*parser.VectorSelector]*upstreamRules
}

// A rule is a recording rule or an alerting rule.
type rule struct {
	rulefmt.Rule
	*query
	index              int // index of this rule in Rules.orderedRules
	alertingRuleNumber int // position among the alerting rules, starting at 1
	ruleGroupNumber    int
	evaluationInterval time.Duration // time between evaluations of the rule; 0 means the scrape interval
	queryOffset        time.Duration // query_offset of the Prometheus rule group
	maxSeriesOrAlerts  int
	isReadByRules      bool // true if some rule reads this rule's output
}

// A ruleParser accumulates rules and problems while rule files are parsed.
type ruleParser struct {
	rules           Rules
	currentFileName string
	ruleGroupCount  int
	problems        []scenario.Problem
}

// Read parses Prometheus rule files and PrometheusRule manifests of the Prometheus Operator. If
// they have problems, it returns all of them and nil Rules.
func Read(files []scenario.RuleFile) (*Rules, []scenario.Problem) {
	var r ruleParser
	for _, f := range files {
		r.parseFile(f)
	}
	if len(r.problems) > 0 {
		return nil, r.problems
	}
	r.rules.sortByDependency()
	return &r.rules, nil
}

// AlertingRuleCount returns the number of alerting rules.
func (r *Rules) AlertingRuleCount() int { return r.alertingRuleCount }

func (r *ruleParser) addProblem(at *yaml.Node, format string, args ...any) {
	r.problems = append(r.problems, scenario.Problem{
		File: r.currentFileName, Line: at.Line, Column: at.Column, Message: fmt.Sprintf(format, args...),
	})
}

func (r *ruleParser) parseFile(f scenario.RuleFile) {
	r.currentFileName = f.Name
	before := len(r.rules.orderedRules) + len(r.problems)
	for decoder := yaml.NewDecoder(strings.NewReader(f.Text)); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			r.addProblem(&yaml.Node{}, "%s", formatYAMLError(err))
			break
		}
		r.parseDocument(document.Content[0])
	}
	if len(r.rules.orderedRules)+len(r.problems) == before {
		r.addProblem(&yaml.Node{},
			"the file has no rules; a rule file starts with groups:, and a manifest has kind: PrometheusRule")
	}
}

// formatYAMLError formats an error from the YAML decoder as a single line.
func formatYAMLError(err error) string {
	const invalidStart = "found character that cannot start any token"
	replacer := strings.NewReplacer("yaml: ", "", "unmarshal errors:", "", invalidStart,
		"invalid YAML; indent with spaces instead of tabs, and remove any Markdown fence lines (```)")
	return strings.Join(strings.Fields(replacer.Replace(err.Error())), " ")
}

// mappingValue returns the value of a key in a YAML mapping, or an empty node if the key is
// missing.
func mappingValue(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return resolveAlias(n.Content[i+1])
		}
	}
	return &yaml.Node{}
}

func resolveAlias(n *yaml.Node) *yaml.Node {
	return cmp.Or(n.Alias, n)
}

// parseDocument parses a rule file, a PrometheusRule, or a list of PrometheusRules as printed by
// kubectl.
func (r *ruleParser) parseDocument(root *yaml.Node) {
	switch kind := mappingValue(root, "kind").Value; {
	case kind == "PrometheusRule":
		root = mappingValue(root, "spec")
	case strings.HasSuffix(kind, "List"):
		for _, item := range mappingValue(root, "items").Content {
			r.parseDocument(item)
		}
		return
	case kind != "":
		return
	}
	r.checkKeys(root, "groups", "namespace") // Also accept the key "namespace", which Mimir adds to rule files.
	groups := mappingValue(root, "groups")
	if groups.Kind == yaml.MappingNode {
		r.addProblem(groups, "groups is a map; write a list, as in groups: [{name: kafka, rules: [...]}]")
		return
	}
	names := map[string]bool{}
	for _, g := range groups.Content {
		if name := mappingValue(resolveAlias(g), "name").Value; name == "" || names[name] {
			r.addProblem(g, "each rule group needs a unique name")
		} else {
			names[name] = true
		}
		r.parseGroup(resolveAlias(g))
	}
}

// checkKeys reports a problem for each unknown key in a mapping, as Prometheus does.
func (r *ruleParser) checkKeys(n *yaml.Node, known ...string) {
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if key := n.Content[i]; key.Value != "<<" && !slices.Contains(known, key.Value) {
			r.addProblem(key, "unknown key %q; valid keys are %s", key.Value, strings.Join(known, ", "))
		}
	}
}

func (r *ruleParser) parseGroup(n *yaml.Node) {
	// Also accept partial_response_strategy, which Thanos adds to rule groups.
	r.checkKeys(n, "name", "rules", "interval", "query_offset", "limit", "labels", "partial_response_strategy")
	var g struct {
		Interval, Delay model.Duration
		Limit           int
		Labels          map[string]string
		Rules           []yaml.Node
	}
	if err := errors.Join(n.Decode(&g), mappingValue(n, "query_offset").Decode(&g.Delay)); err != nil {
		r.addProblem(n, "%s", formatYAMLError(err))
		return
	}
	if g.Interval != 0 && time.Duration(g.Interval) < time.Second {
		r.addProblem(mappingValue(n, "interval"), "interval: %s is too short; use 1s or more", g.Interval)
	}
	r.ruleGroupCount++
	for i := range g.Rules {
		parsed := &rule{
			ruleGroupNumber:    r.ruleGroupCount,
			evaluationInterval: time.Duration(g.Interval),
			queryOffset:        time.Duration(g.Delay),
			maxSeriesOrAlerts:  g.Limit,
		}
		if !r.parseRule(resolveAlias(&g.Rules[i]), parsed) {
			continue
		}
		ruleLabels := parsed.Labels
		parsed.Labels = map[string]string{}
		maps.Copy(parsed.Labels, g.Labels)
		maps.Copy(parsed.Labels, ruleLabels)
		if parsed.Alert != "" {
			r.rules.alertingRuleCount++
			parsed.alertingRuleNumber = r.rules.alertingRuleCount
		}
		r.rules.orderedRules = append(r.rules.orderedRules, parsed)
	}
}

// parseRule decodes one rule and reports whether it is valid.
func (r *ruleParser) parseRule(n *yaml.Node, parsed *rule) bool {
	r.checkKeys(n, "alert", "record", "expr", "for", "keep_firing_for", "labels", "annotations")
	if err := n.Decode(&parsed.Rule); err != nil {
		r.addProblem(n, "%s", formatYAMLError(err))
		return false
	}
	// Validate the rule under a placeholder name. Prometheus names templates after their alert, and
	// text/template uses that name as a format string, so a % in it would garble error messages.
	unnamed := parsed.Rule
	if unnamed.Alert != "" {
		unnamed.Alert = "rule"
	}
	errs := unnamed.Validate(rulefmt.RuleNode{}, model.UTF8Validation, newPromQLParser())
	for i := range errs {
		at := n
		message := strings.Replace(errs[i].Unwrap().Error(), "template: __alert_rule:", "template line ", 1)
		if strings.HasPrefix(message, "could not parse expression") {
			at = mappingValue(n, "expr")
		}
		r.addProblem(at, "%s", strings.TrimPrefix(parsed.Alert+parsed.Record+": "+message, ": "))
	}
	if len(errs) > 0 {
		return false
	}
	var err error
	if parsed.query, err = newQuery(parsed.Expr); err != nil {
		r.addProblem(mappingValue(n, "expr"), "%s: %v", parsed.Alert+parsed.Record, err)
	}
	return err == nil
}

// newPromQLParser returns a parser for PromQL without any feature flags.
func newPromQLParser() parser.Parser { return parser.NewParser(parser.Options{}) }
