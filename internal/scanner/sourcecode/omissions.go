package sourcecode

import (
	"slices"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds the records that a commit includes although the handler has not stored them.

var (
	contentRegex = regex.Lazy(`(?i)(value|key|headers|payload|body|data|split)$`)
	consoleRegex = regex.Lazy(`(?i)std(out|err)|System\.|console|log|debug|trace|^fmt$`)
)

// skipsRecord reports whether the test of an if lets a record bypass its work, and does not depend on that record.
func (c *commitCheck) skipsRecord(test *syntax.Node) bool {
	d := test.Decision
	if d == nil || d.Test != test || len(c.intakes) == 0 || c.testsRecord(test) {
		return false
	}
	guardsWork := slices.ContainsFunc(d.Arms, c.intakes[0].IsInBranch)
	precedesWork := test.Position < c.intakes[len(c.intakes)-1].Position
	return (guardsWork && d.Default == nil) || slices.ContainsFunc(d.Arms, func(arm *syntax.Node) bool {
		hasWork := slices.ContainsFunc(c.intakes, func(n *syntax.Node) bool { return n.IsInBranch(arm) })
		return (guardsWork || (precedesWork && c.endsRecord(arm))) && !hasWork && !c.keepsRecord(arm)
	})
}

// testsRecord reports whether a test reads a record, or the error of an assignment that does.
func (h *handler) testsRecord(test *syntax.Node) bool {
	nodes := test.File.Nodes
	from := firstOperand(test).Position - 1
	if h.contains(test, named("err ok")) {
		for from > h.start.Position && !nodes[from].Is(syntax.Assign) {
			from--
		}
		from = firstOperand(nodes[from]).Position
	}
	return h.mentionsRecord(nodes[from], test.Decision.Arms[0])
}

// contains reports whether a part of an expression matches.
func (h *handler) contains(n *syntax.Node, matches func(*syntax.Node) bool) bool {
	parts := n.File.Nodes[min(firstOperand(n).Position, n.Position) : n.Position+1]
	return h.spend(len(parts)) && slices.ContainsFunc(parts, matches)
}

func named(names string) func(*syntax.Node) bool {
	return func(n *syntax.Node) bool { return n.IsNamed(names) }
}

// isContent reports whether an expression reads from within a record.
func (h *handler) isContent(n *syntax.Node) bool {
	return h.contains(n, func(o *syntax.Node) bool {
		return h.holdsContent[o.Name()] || contentRegex().MatchString(o.Name())
	})
}

// selectsRecords reports whether an expression takes a part of a batch, other than by the variable of a loop.
func (h *handler) selectsRecords(n *syntax.Node) bool {
	batch := n.Receiver()
	if n.Is(syntax.Index) && !slices.ContainsFunc(n.Right.Items, isKey) {
		batch = n.Left
	} else if !n.Is(syntax.Call) || !(n.IsNamed("slice subList take Take limit first First last Last at pop") ||
		(n.Name() == "get" && len(n.Items) == 1 && n.Items[0].Is(syntax.Number))) {
		return false
	}
	return (batch.Is(syntax.Name) || batch.IsNamed("messages Records stream")) && h.carries(batch) &&
		!h.isContent(batch) && !metadataRegex().MatchString(n.Outer(syntax.Member).Name())
}

// isKey reports whether an index is a string, or a name from the header of a loop.
func isKey(index *syntax.Node) bool {
	return index.Is(syntax.String) || slices.ContainsFunc(index.File.Named[index.Name()], func(n *syntax.Node) bool {
		return n != index && n.Loop != nil && n.Loop.Left != nil && n.Position <= n.Loop.Left.Position
	})
}

// isOffsetAhead reports whether an expression adds anything but 1 or a text to an offset.
func (h *handler) isOffsetAhead(n *syntax.Node) bool {
	return n.Is(syntax.Binary, syntax.Assign) && syntax.HasWord("+ +=", n.Text) &&
		h.contains(n.Left, named("offset Offset")) &&
		!h.contains(n, func(o *syntax.Node) bool { return o.Is(syntax.String) }) &&
		!h.contains(n.Right, func(o *syntax.Node) bool { return syntax.HasWord("1 1L 1n", o.Text) })
}

// printedFile returns the buffered file to which a call prints, or nil.
func printedFile(call *syntax.Node) (file *syntax.Node) {
	if !call.Is(syntax.Call) || !call.IsNamed("print println printf WriteLine Fprint Fprintf Fprintln") {
		return nil
	}
	file = call.Receiver()
	for i, n := range call.Items {
		switch {
		case n.Text == "flush" && n.Right.Name() == "True":
			return nil
		case n.Text == "file" && n.Is(syntax.Pair):
			file = n.Right
		case i == 0 && file.Name() == "fmt":
			file = n
		}
	}
	if consoleRegex().MatchString(file.Path()) {
		return nil
	}
	return file
}
