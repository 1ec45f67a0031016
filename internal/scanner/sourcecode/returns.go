package sourcecode

import (
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
)

// This file finds the functions that commit a record and then return or yield it unprocessed.

var (
	// wrappingRegex functions return their argument in another form.
	wrappingRegex = regex.Lazy(
		`(?i)^_?(of|from|next|anext|iter|tuple|sorted|stream|ok|just|resolve|completedFuture|successful|\w+Of|` +
			`(ofNull|from|to_|new|build|make|wrap|unwrap|extract|transform|copy|clone|singleton)\w*)$`,
	)
	// checkingRegex functions only inspect their argument.
	checkingRegex = regex.Lazy(`^_?(?i:validate|check|verify|assert|ensure|require)($|[A-Z_])`)
	// summaryRegex members and functions describe records without their content.
	summaryRegex = regex.Lazy(
		`^(?i:len|length|size|count|\w*offset|partition|topic|err|errors?|\w*empty)$|^(is|has)[A-Z_]`,
	)
)

// commitBeforeReturn returns a commit after which the handler's function passes the unprocessed record to its
// caller, or the zero value. It is never certain, because the caller is not read.
func (h *handler) commitBeforeReturn() inventory.EarlyCommit {
	function := h.start
	if function.Kind != syntax.Function {
		function = function.Scope
	}
	if function == nil || function.Right == nil || len(function.Outputs) == 0 {
		return inventory.EarlyCommit{}
	}
	// The commit and the return may follow the poll loop.
	whole := &handler{
		index: h.index, start: h.start, end: max(h.end, function.Right.Position), consumer: h.consumer,
		holdsRecord: maps.Clone(h.holdsRecord), lastUse: h.start.Position,
	}
	whole.collectSteps()
	flow := recordFlow{handler: whole, function: function, hasContent: map[string]bool{}}
	flow.followVariables()
	for _, output := range function.Outputs {
		if call := flow.commitBefore(output); call != nil {
			return inventory.EarlyCommit{
				Location: locationOf(call),
				Cause:    "a commit before the record is returned for processing",
				Fix:      "Call " + call.Name() + " after the caller has processed the record.",
			}
		}
	}
	return inventory.EarlyCommit{}
}

// A recordFlow follows the content of records to the end of a function. Unlike handler.holdsRecord, it includes
// collections of records, and excludes counts and the results of processing.
type recordFlow struct {
	*handler
	function   *syntax.Node
	hasContent map[string]bool // has an entry for each variable that is assigned after the poll
}

func (f *recordFlow) followVariables() {
	for _, n := range f.start.File.Nodes[f.start.Position+1 : f.end+1] {
		switch {
		case n.Kind == syntax.Assign && n.Right != nil:
			name := lastName(n.Left)
			f.hasContent[name] = f.hasContent[name] || (name != "err" && f.carries(n.Right))
		case collectorOf(n) != nil && f.carries(n.Left):
			f.hasContent[lastName(collectorOf(n))] = true
		case n.Kind != syntax.Call || !slices.ContainsFunc(n.Items, f.carries):
		case isCollecting(n):
			f.hasContent[lastName(n.Receiver())] = true
		case n.File.Language == syntax.Go && len(n.Items) == 2 && decodingRegex().MatchString(n.Path()):
			f.hasContent[n.Items[1].Name()] = true
		}
	}
}

func isCollecting(call *syntax.Node) bool {
	return syntax.HasWord(collectingMethods+" put", normalize(call.Name())) || collectorOf(call) != nil
}

// collectorOf returns the collection in a call such as records.forEach(all::add), or nil.
func collectorOf(n *syntax.Node) *syntax.Node {
	if n.Kind == syntax.Call && len(n.Items) == 1 && n.Items[0].Kind == syntax.Member && isCollecting(n.Items[0]) {
		return n.Items[0].Left
	}
	return nil
}

// carries reports whether the value of an expression has the content of a record.
func (f *recordFlow) carries(n *syntax.Node) bool {
	if n == nil || n == f.start {
		return n != nil
	}
	switch n.Kind {
	case syntax.Name:
		hasContent, isAssigned := f.hasContent[n.Text]
		return hasContent || (!isAssigned && f.holdsRecord[n.Text])
	case syntax.Member:
		return !summaryRegex().MatchString(n.Text) && (f.hasContent[n.Text] || f.carries(n.Left))
	case syntax.Call:
		return f.callCarries(n)
	case syntax.Block:
		return len(n.Items) > 0 && f.carries(n.Items[len(n.Items)-1])
	case syntax.Binary:
		return syntax.HasWord("|| ?? ?: or + ++", n.Text) && (f.carries(n.Left) || f.carries(n.Right))
	case syntax.Index, syntax.List, syntax.Pair, syntax.Spread, syntax.Choice:
		return f.carries(n.Left) || f.carries(n.Right) || slices.ContainsFunc(n.Items, f.carries)
	case syntax.Unknown, syntax.Number, syntax.String, syntax.Assign, syntax.Function:
	}
	return false
}

func (f *recordFlow) callCarries(call *syntax.Node) bool {
	if summaryRegex().MatchString(call.Name()) || reportingRegex().MatchString(call.Path()) || isIteration(call) {
		return false
	}
	if f.carries(call.Left) { // The call may still do the work, as in records.map(process).
		return !slices.ContainsFunc(call.File.Nodes[call.Left.Position:call.Position], func(n *syntax.Node) bool {
			return effectRegex().MatchString(n.Name())
		})
	}
	isMethod := call.File.Language == syntax.CSharp && call.Prefix != "new" // Its name is capitalized too.
	converts := (isConstructor(call) && !isMethod) || isCollecting(call) || decodingRegex().MatchString(call.Path()) ||
		wrappingRegex().MatchString(call.Name())
	// After the commit, it does not matter whether a call converts the record or processes it.
	followsCommit := slices.ContainsFunc(f.steps, func(s step) bool {
		return s.kind == commit && s.Position < call.Position && call.IsInBranch(s.Branch)
	})
	return (converts || followsCommit) && (f.carries(call.Right) || slices.ContainsFunc(call.Items, f.carries))
}

// returnsRecord reports whether an output has the content of a record.
func (f *recordFlow) returnsRecord(output syntax.Output) bool {
	if f.start.File.Language != syntax.Go || output.Values[0].Kind != syntax.Block {
		return slices.ContainsFunc(output.Values, f.carries)
	}
	// A bare return passes the named results. The parser skips them, so they have no declaration.
	isDeclared := map[string]bool{"_": true}
	for _, n := range f.start.File.Nodes[f.function.Position:f.end] {
		if n.Kind != syntax.Assign || n.Left.Kind != syntax.Name {
			continue
		}
		name := n.Left.Text
		isDeclared[name] = isDeclared[name] || n.IsDeclaration
		if !isDeclared[name] && f.hasContent[name] {
			return true
		}
	}
	return false
}

// commitBefore returns a commit that runs before the caller gets an unprocessed record from an output, or nil.
func (f *recordFlow) commitBefore(output syntax.Output) *syntax.Node {
	last := output.Values[len(output.Values)-1]
	if last.Position < f.start.Position || !f.spend(f.end-f.start.Position) || !f.returnsRecord(output) {
		return nil
	}
	isProcessed := slices.ContainsFunc(f.steps, func(s step) bool {
		onlyConverts := isCollecting(s.Node) || (f.carries(s.Node) && (s.Prefix == "await" || f.isValue(s.Node)))
		isPreparation := onlyConverts || checkingRegex().MatchString(s.Name())
		return s.Position < last.Position && s.isWorkBefore(last) && (s.hasEffect() || !isPreparation)
	})
	if isProcessed {
		return nil
	}
	for _, s := range f.steps {
		if s.kind == commit && (f.canReach(s.Node, last) || (!output.IsYield && isInFinally(s.Node))) {
			return s.Node
		}
	}
	return f.deferred
}

// isValue reports whether a call that looks like a statement is the value of an output.
func (f *recordFlow) isValue(call *syntax.Node) bool {
	return slices.ContainsFunc(f.function.Outputs, func(o syntax.Output) bool {
		last := o.Values[len(o.Values)-1]
		for last.Kind == syntax.Block && len(last.Items) > 0 {
			last = last.Items[len(last.Items)-1]
		}
		return last == call || slices.Contains(o.Values, call)
	})
}

// canReach reports whether a later node can run after a commit, for the same record. It cannot if it is in another
// arm, or if the commit's branch skips the record.
func (f *recordFlow) canReach(call, later *syntax.Node) bool {
	if call.Position > later.Position || !f.spend(later.Position-call.Position) {
		return false
	}
	for branch := call.Branch; !later.IsInBranch(branch); branch = branch.Branch {
		isInOtherArm := branch.Decision != nil && slices.ContainsFunc(branch.Decision.Arms, later.IsInBranch)
		skips := slices.ContainsFunc(call.File.Nodes[call.Position:later.Position], func(n *syntax.Node) bool {
			return n.Branch == branch && n.Kind == syntax.Name && syntax.HasWord("continue raise throw", n.Text)
		})
		returns := slices.ContainsFunc(f.function.Outputs, func(o syntax.Output) bool {
			return !o.IsYield && o.Values[0].Branch == branch
		})
		if isInOtherArm || skips || returns {
			return false
		}
	}
	return true
}

func isInFinally(n *syntax.Node) bool {
	for n != nil && n.Prefix != "finally" {
		n = n.Parent
	}
	return n != nil
}
