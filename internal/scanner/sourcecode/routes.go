package sourcecode

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds the early commits of the routes of Camel.

// stagesAfter returns the method calls that are chained to an expression, in their order.
func stagesAfter(n *syntax.Node) (stages []*syntax.Node) {
	for n.Outer(syntax.Member) != nil || n.Outer(syntax.Call) != nil {
		n = n.Parent
		if n.Is(syntax.Call) {
			stages = append(stages, n)
		}
	}
	return stages
}

var synchronousRouteRegex = regex.Lazy(`(?i)waitForTaskToComplete|InOut\b|ManualCommit`)

// addRouteCommits marks the consumers of Camel whose routes end in a queue in memory. Camel commits a record when
// its route returns, and such a queue does not wait for a one-way exchange.
func (s *search) addRouteCommits() {
	for _, c := range s.clients {
		if c.traits&endpoint == 0 || c.Scope != consumerScope ||
			synchronousRouteRegex().MatchString(s.byPath[c.node.File.Path].text) {
			continue
		}
		steps := s.routeFrom(c.node, 0)
		isCertain := true
		for i, n := range steps {
			switch scheme, name := s.targetOf(n); {
			case syntax.HasWord("seda vm disruptor", scheme) && !followUpRegex().MatchString(name) && c.EarlyCommit.File == "":
				c.EarlyCommit = inventory.EarlyCommit{
					Location: locationOf(n), IsCertain: isCertain && !slices.ContainsFunc(steps[i+1:], isWorkOfRoute),
					Cause: "commits of records that " + inQueue,
					Fix:   "Replace " + scheme + " with direct, or set waitForTaskToComplete=Always on the endpoint.",
				}
			case scheme != "" && scheme != "log" && scheme != "direct", n.Name() == "choice":
				isCertain = false
			}
		}
	}
}

func isWorkOfRoute(n *syntax.Node) bool { return n.IsNamed("to toD process bean") }

// routeFrom returns the steps of a route, with those of the routes in its file that it calls directly.
func (s *search) routeFrom(from *syntax.Node, depth int) (steps []*syntax.Node) {
	for _, n := range stagesAfter(from) {
		steps = append(steps, n)
		scheme, name := s.targetOf(n)
		if scheme != "direct" || depth >= maxCalls || !s.spend(len(from.File.Nodes)) {
			continue
		}
		for _, o := range from.File.Named["from"] {
			if otherScheme, otherName := s.targetOf(o.Outer(syntax.Call)); otherScheme == scheme && otherName == name {
				steps = append(steps, s.routeFrom(o.Parent, depth+1)...)
			}
		}
	}
	return steps
}

// targetOf returns the endpoint of a step such as to("seda:work") or to(seda(WORK)). The scheme is "" for other steps.
func (s *search) targetOf(n *syntax.Node) (scheme, name string) {
	if n == nil || !n.IsNamed("from to toD") || len(n.Items) != 1 {
		return "", ""
	}
	e := newEvaluator(s.index, nil)
	first := firstOperand(n.Items[0])
	if call := first.Outer(syntax.Call); call != nil && len(call.Items) == 1 {
		return first.Text, cmp.Or(e.evaluate(call.Items[0], nil).only(), call.Items[0].Name())
	}
	uri, _, _ := strings.Cut(cmp.Or(e.evaluate(n.Items[0], nil).only(), first.Text), "?")
	scheme, name, _ = strings.Cut(uri, ":")
	return scheme, name
}

// builtEndpoint returns the settings of an endpoint such as kafka(topic).groupId(group), also if a function returns it.
func (e *evaluator) builtEndpoint(n *syntax.Node) (v value) {
	if n.Is(syntax.Call) && n.Receiver() == nil && n.Name() != "kafka" {
		if functions := e.functionsOf(n); len(functions) == 1 && len(functions[0].Results) == 1 {
			n = functions[0].Results[0]
		}
	}
	first := firstOperand(n).Outer(syntax.Call)
	if first.Name() != "kafka" || len(first.Items) != 1 {
		return value{}
	}
	v = bound("topic", first.Items[0], nil)
	for _, option := range stagesAfter(first) {
		v = v.merge(e.arguments(option, option.Name(), nil))
	}
	return v
}
