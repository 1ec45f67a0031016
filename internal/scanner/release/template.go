package release

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file reads the output of Helmfile's templates, and locates each value at the line that has supplied it.

// An Executor executes a template with the values of an environment, which may be nil. Its errors quote no values.
type Executor func(t Template, values *yamltree.Node) (*TemplateOutput, error)

// A Template is a Go template in a Helmfile or in one of its values files.
type Template struct {
	File, Text  string
	Folder      string // to which the paths of readFile are relative
	Environment string
	Release     TemplateRelease
}

// A TemplateRelease is the object .Release of a template.
type TemplateRelease struct{ Name, Namespace, Chart string }

// A TemplateOutput is the result of a template.
type TemplateOutput struct {
	Text    string
	Lines   []TemplateLine // for each line of Text; the zero value for a blank one
	Skipped []TemplateLine // the parts that could not be evaluated, and may have had any number of keys
	Files   []string       // those that the template has tried to read
}

// A TemplateLine is a place in a template.
type TemplateLine struct {
	Line   int
	Action string // the source of the action or block; "" for plain text
	Scope  string // the pipelines of the enclosing range and with blocks
}

// UnknownOutput stands for a value that a template cannot evaluate. Unlike unknownValue, it is valid anywhere in YAML.
const UnknownOutput = "kafkasimUnknownValue"

const skippedReason = "this part of the template needs a command, a secret or a value that the files do not have"

// An evaluated is a file or document after its template has run.
type evaluated struct {
	root    *yamltree.Node
	skipped []gap
	inputs  []string // the YAML files that the template has read
}

// evaluate executes a template and parses the first document of its output.
func (s *search) evaluate(t Template, state *yamltree.Node) (e evaluated, err error) {
	if !isTemplated(t.Text) {
		e.root, err = firstMap(s.Parse(t.File, t.Text))
		return e, err
	}
	out, err := s.execute(t, replaceText(state, unknownValue, UnknownOutput))
	if err != nil {
		return e, err
	}
	for _, part := range out.Skipped {
		if mayChangeRelease(part.Action) {
			e.skipped = append(e.skipped, gap{
				configfile.Location{File: t.File, Line: part.Line}, "not read: " + skippedReason, part.Action,
			})
		}
	}
	e.inputs = slices.DeleteFunc(slices.Clone(out.Files), func(name string) bool {
		return !isYAML(name) || !s.Exists(name)
	})
	root, err := firstMap(s.Parse(t.File, out.Text))
	e.root = replaceText(root, UnknownOutput, unknownValue)
	lineOf := func(line int) TemplateLine { return out.Lines[min(max(line, 1), len(out.Lines))-1] }
	moved := relocated(e.root, func(at configfile.Location) configfile.Location {
		at.Line = lineOf(at.Line).Line
		return at
	})
	e.root = withSupplied(e.root, moved, "", func(n *yamltree.Node, key string) *yamltree.Node {
		return sourceInState(state, n, key, lineOf(n.Line))
	})
	return e, err
}

var (
	controlActionOrCommentRegex = regex.Lazy(`\{\{(?:\$\w+ :?= |if |else|end|range |with ).*?\}\}|(?m)^\s*#.*`)
	releaseSyntaxRegex          = regex.Lazy(`(?im)^[ \t-]*\{\{|toYaml|indent |\.ya?ml|\.gotmpl|<<|inherit|` +
		`\b(?:chart|version|installed|enabled|brokers|servers|kafka)"?:|replica|persistence|topics|provisioning`)
)

// mayChangeRelease reports whether a skipped part of a template may change which chart is installed, its size, its
// storage or its durability. A block that has only other literal keys cannot.
func mayChangeRelease(source string) bool {
	text := controlActionOrCommentRegex().ReplaceAllString(source, "")
	return clue.MayDecideDurability(text) ||
		releaseSyntaxRegex().MatchString(text)
}

func replaceText(root *yamltree.Node, from, to string) *yamltree.Node {
	return root.Transformed(func(n *yamltree.Node) { n.Text = strings.ReplaceAll(n.Text, from, to) })
}

// withSupplied returns moved, which is a copy of n, with the values that the environment has supplied.
func withSupplied(
	n, moved *yamltree.Node,
	key string,
	find func(*yamltree.Node, string) *yamltree.Node,
) *yamltree.Node {
	if n == nil {
		return nil
	}
	if source := find(n, key); source != nil && n.Kind == yamltree.Scalar {
		// The template decides whether it is quoted.
		moved.Position = source.Position
		moved.IsBlock = source.IsBlock
	} else if source != nil {
		return source
	}
	for i, item := range n.Items {
		moved.Items[i] = withSupplied(item, moved.Items[i], "", find)
	}
	for i, e := range n.Entries {
		moved.Entries[i].Value = withSupplied(e.Value, moved.Entries[i].Value, e.Key, find)
	}
	return moved
}

var wordRegex = regex.Lazy(`[\w-]+`)

// sourceInState returns the only value of the environment that equals a value in the output, and whose path the
// action names. It returns nil if there is none.
func sourceInState(state, n *yamltree.Node, key string, line TemplateLine) *yamltree.Node {
	if line.Action == "" {
		return nil
	}
	names := wordRegex().FindAllString(line.Scope+" "+line.Action, -1)
	if strings.Contains(line.Action, "toYaml") {
		names = append(names, key)
	}
	var found []*yamltree.Node
	var visit func(candidate *yamltree.Node)
	visit = func(candidate *yamltree.Node) {
		if isEqual(candidate, n) {
			found = append(found, candidate)
		}
		for i, child := range candidate.Values() {
			if !candidate.IsMap() || slices.Contains(names, candidate.Entries[i].Key) {
				visit(child)
			}
		}
	}
	visit(state)
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// isEqual compares two values, whatever the order of their keys is.
func isEqual(a, b *yamltree.Node) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Kind == b.Kind && a.Text == b.Text && len(a.Entries) == len(b.Entries) &&
		slices.EqualFunc(a.Items, b.Items, isEqual) &&
		!slices.ContainsFunc(a.Entries, func(e yamltree.Entry) bool { return !isEqual(e.Value, b.Get(e.Key)) })
}
