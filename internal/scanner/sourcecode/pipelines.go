package sourcecode

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
)

// This file finds the early commits of consumers whose handler is a chain of stages: a stream of Akka or Pekko, or a
// route of Camel.

const (
	committableSources = "committableSource committablePartitionedSource commitWithMetadataSource " +
		"sourceWithOffsetContext"
	// maxCalls limits how deeply the calls of a handler are followed.
	maxCalls = 4
)

// plumbingRegex matches the calls that only connect stages, or select and wrap their elements.
var plumbingRegex = regex.Lazy(
	`(^|\.)(map\w*|flatMap\w*|filter\w*|collect|foreach|match|single|via|to|toMat|run|runWith|grouped\w*|batch|throttle|recover\w*|` +
		`successful|completedFuture|then\w+|value|key|record|trim|strip\w*|with[A-Z]\w*|commit\w*|noSender)$|^(Committer|Sink|Keep)\.`,
)

// stagesAfter returns the method calls that are chained to an expression, in their order.
func stagesAfter(n *syntax.Node) (stages []*syntax.Node) {
	for n.Outer(syntax.Member) != nil || n.Outer(syntax.Call) != nil {
		n = n.Parent
		if n.Kind == syntax.Call {
			stages = append(stages, n)
		}
	}
	return stages
}

// A stream holds what the stages after a committable source do.
type stream struct {
	*index
	handOff        *syntax.Node // the first call that starts work for which the stream does not wait
	hasEffect      bool         // another call stores the record or passes it on
	hasUnknownCall bool
}

var streamCommitterRegex = regex.Lazy(`^(Committer|commit(Scala|Java)dsl)$`)

// addStreamCommit checks the stages that are chained to a committable source.
func (s *search) addStreamCommit(source *syntax.Node) {
	stages := stagesAfter(source)
	if len(stages) == 0 {
		return
	}
	last := stages[len(stages)-1]
	st := stream{index: s.index}
	end := last.Position
	if last.Right != nil {
		end = max(end, last.Right.Position)
	}
	nodes := source.File.Nodes[source.Position+1 : end+1]
	if !slices.ContainsFunc(nodes, func(n *syntax.Node) bool {
		return streamCommitterRegex().MatchString(n.Name())
	}) {
		return // The offsets are committed elsewhere, possibly by the actor.
	}
	st.collect(nodes, 0)
	var early inventory.EarlyCommit
	if st.handOff != nil || st.hasUnknownCall {
		early = inventory.EarlyCommit{
			Location: locationOf(cmp.Or(st.handOff, source)), IsCertain: !st.hasUnknownCall && !st.hasEffect,
			Cause: "commits of records that " + inBackground,
			Fix: "Return a future that completes after the work, such as that of ask, " +
				"and wait for it with mapAsync before the commit.",
		}
	}
	s.addEarlyCommit(source, early)
}

// collect classifies the calls among some nodes, and in the functions of the project that they run.
func (st *stream) collect(nodes []*syntax.Node, depth int) {
	if !st.spend(len(nodes)) {
		st.hasUnknownCall = true
		return
	}
	for _, n := range nodes {
		switch name := n.Path(); {
		case n.Kind != syntax.Call || reportingRegex().MatchString(name):
		case isTell(n) || (startsFuture(n) && isDropped(n)):
			st.handOff = cmp.Or(st.handOff, n)
		case startsFuture(n):
			st.hasEffect = true
		case (len(functionsIn(n.File, n)) == 0 && (plumbingRegex().MatchString(name) || decodingRegex().MatchString(name))) ||
			isConstructor(n):
		case depth < maxCalls && len(st.functionsOf(n)) == 1 && !st.functionsOf(n)[0].IsClass:
			function := st.functionsOf(n)[0]
			st.collect(function.File.Nodes[function.Position+1:max(function.Position, function.Right.Position)+1],
				depth+1)
		case effectRegex().MatchString(n.Name()) && !followUpRegex().MatchString(name):
			st.hasEffect = true
		default:
			st.hasUnknownCall = true
		}
	}
}

var followUpActorRegex = regex.Lazy(followUp + `|monitor|reply|sender$|^self$|probe`)

// isTell reports whether a call sends to an actor without waiting, and not only to report on the processing.
func isTell(n *syntax.Node) bool {
	return n.File.Language.Platform() == syntax.Java && n.Name() == "tell" && n.Receiver() != nil && len(n.Items) > 0 &&
		!followUpActorRegex().MatchString(n.Receiver().Name())
}

func startsFuture(n *syntax.Node) bool {
	return syntax.HasWord("ask Future", n.Name()) || startingRegex().MatchString(n.Path())
}

var awaitingOperatorRegex = regex.Lazy(`^(mapAsync|flatMap|via)`)

// isDropped reports whether nothing waits for a future. It is a statement before others, or the result of a
// synchronous stage after which no stage could wait for it.
func isDropped(future *syntax.Node) bool {
	n := future
	if stages := stagesAfter(n); len(stages) > 0 {
		n = stages[len(stages)-1]
		if syntax.HasWord("get join", n.Name()) {
			return false
		}
	}
	for ; n.Parent != nil &&
		(n.Parent.Kind == syntax.Block || (n.Parent.Kind == syntax.Function && n.Parent.Text == "")); n = n.Parent {
		if block := n.Parent; block.Kind == syntax.Block && block.Items[len(block.Items)-1] != n {
			return true
		}
	}
	stage := n.Parent
	if n == future || stage == nil || stage.Kind != syntax.Call ||
		!syntax.HasWord("map foreach runForeach wireTap", stage.Name()) ||
		!syntax.HasWord("Source Consumer Flow Sink", firstOperand(stage).Text) {
		return false
	}
	return !slices.ContainsFunc(stagesAfter(stage), func(later *syntax.Node) bool {
		return awaitingOperatorRegex().MatchString(later.Name())
	})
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

func isWorkOfRoute(n *syntax.Node) bool { return syntax.HasWord("to toD process bean", n.Name()) }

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
	if n == nil || !syntax.HasWord("from to toD", n.Name()) || len(n.Items) != 1 {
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
	if n.Kind == syntax.Call && n.Receiver() == nil && n.Name() != "kafka" {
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
