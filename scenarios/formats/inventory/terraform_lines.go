package inventory

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file finds the line that a user would edit to change a value in Terraform. Values lose their positions in
// loops and function calls, so one that comes from a map is looked up by its key and its owner.

// An indexKey identifies a value in a map. Its owner is the key or the name of a map around it, such as a topic.
type indexKey struct{ owner, key, value string }

// A valueIndex holds the lines of the values in some maps. An ambiguous key has the zero Location.
type valueIndex map[indexKey]configfile.Location

// maxOwners is the number of keys and names above a value by which it can be found.
const maxOwners = 4

// add records the values below a node.
func (index valueIndex) add(n *yamltree.Node, owners []string) {
	for _, item := range n.ItemsOrNil() {
		index.add(item, owners)
	}
	if !n.IsMap() {
		return
	}
	if name := nodeAt(n, topicNameKeys).TrimmedText(); name != "" {
		owners = append(slices.Clip(owners), name)
	}
	owners = slices.Clip(owners[max(0, len(owners)-maxOwners):])
	for _, e := range n.Entries {
		index.add(e.Value, append(owners, e.Key))
		if p := configfile.ValueAt(e.Value); p.Value != "" {
			for _, owner := range owners {
				index.set(indexKey{owner, e.Key, p.Value}, p.Location)
			}
		}
	}
}

func (index valueIndex) set(key indexKey, at configfile.Location) {
	if other, exists := index[key]; exists && other != at {
		at = configfile.Location{}
	}
	index[key] = at
}

func treeOf(e hclsyntax.Expression) *yamltree.Node {
	n := &yamltree.Node{
		Kind: yamltree.List, File: e.Range().Filename, Line: e.Range().Start.Line,
	}
	var children []hclsyntax.Expression
	switch e := e.(type) {
	case *hclsyntax.ObjectConsExpr:
		n.Kind = yamltree.Map
		for _, item := range e.Items {
			n.Entries = append(n.Entries, yamltree.Entry{Key: literalText(item.KeyExpr), Value: treeOf(item.ValueExpr)})
		}
	case *hclsyntax.TupleConsExpr:
		children = e.Exprs
	case *hclsyntax.FunctionCallExpr:
		children = e.Args
	default:
		n.Kind = yamltree.Scalar
		n.Text = literalText(e)
		n.Quoted = true
	}
	for _, child := range children {
		n.Items = append(n.Items, treeOf(child))
	}
	return n
}

// literalText returns the text of a literal or a bare key, and "" for anything that would need to be evaluated.
func literalText(e hclsyntax.Expression) string {
	const maxNumberBits = 64
	switch e := e.(type) {
	case *hclsyntax.ObjectConsKeyExpr:
		if name := hcl.ExprAsKeyword(e.Wrapped); name != "" {
			return name
		}
		return literalText(e.Wrapped)
	case *hclsyntax.TemplateExpr:
		if e.IsStringLiteral() {
			return literalText(e.Parts[0])
		}
	case *hclsyntax.LiteralValueExpr:
		v := e.Val
		if v.Type() != cty.Number ||
			(v.IsKnown() && !v.IsNull() && v.AsBigFloat().IsInt() && v.AsBigFloat().MantExp(nil) <= maxNumberBits) {
			return textOf(v)
		}
	}
	return ""
}

// indexLiterals records the maps in the variables, locals and for_each arguments. A module also has
// those of its caller.
func (m *terraformModule) indexLiterals() {
	for _, reference := range slices.Sorted(maps.Keys(m.definitions)) {
		_, name, _ := strings.Cut(reference, ".")
		m.literals.add(treeOf(m.definitions[reference]), []string{name})
	}
	for _, b := range m.blocks {
		if a := b.Body.Attributes["for_each"]; a != nil {
			m.literals.add(treeOf(a.Expr), nil)
		}
	}
}

// findLine returns the only line that has a value under one of the keys, for one of the owners.
func (m *terraformModule) findLine(owners, keys []string, value string) (found configfile.Location, ok bool) {
	lines := map[configfile.Location]bool{}
	for scope := m; scope != nil; scope = scope.caller {
		indexes := []valueIndex{scope.literals}
		for _, d := range scope.documents {
			indexes = append(indexes, d.lines)
		}
		for _, index := range indexes {
			for k := range len(owners) * len(keys) {
				if at, exists := index[indexKey{owners[k/len(keys)], keys[k%len(keys)], value}]; exists {
					found = at
					lines[at] = true
				}
			}
		}
	}
	return found, len(lines) == 1 && found.File != ""
}

// locate returns the line that supplies a value to an expression. The value is that of the expression, or else
// that of one of the keys in its result.
func (m *terraformModule) locate(e hclsyntax.Expression, value string, keys ...string) configfile.Location {
	const maxNames = 12
	e = m.definitionOf(e)
	var names []string
	for _, part := range nodesIn[hclsyntax.Expression](e) {
		if len(names) < maxNames {
			names = append(names, namesIn(part)...)
		}
	}
	owners := append(slices.Clone(names), "")
	if slices.Contains(names, "each") {
		owners = m.instanceNames()
	}
	if len(keys) == 0 {
		keys = names
	}
	if at, ok := m.findLine(owners, keys, value); ok {
		return at
	}
	if m.workspace != "" { // The workspace is the key of the value, or of a map around it.
		if at, ok := m.findLine([]string{m.workspace}, keys, value); ok {
			return at
		}
		if at, ok := m.findLine(slices.Concat(owners, names), []string{m.workspace}, value); ok {
			return at
		}
	}
	return locationOf(e.Range())
}

// namesIn returns the names by which one node of an expression may select a value.
func namesIn(e hclsyntax.Expression) (names []string) {
	var steps hcl.Traversal
	switch e := e.(type) {
	case *hclsyntax.ScopeTraversalExpr:
		names = []string{e.Traversal.RootName()}
		steps = e.Traversal
	case *hclsyntax.RelativeTraversalExpr:
		steps = e.Traversal
	case *hclsyntax.LiteralValueExpr:
		return slices.DeleteFunc([]string{knownString(e.Val)}, func(name string) bool { return name == "" })
	}
	for _, step := range steps {
		switch step := step.(type) {
		case hcl.TraverseAttr:
			names = append(names, step.Name)
		case hcl.TraverseIndex:
			names = append(names, knownString(step.Key))
		}
	}
	return names
}

// instanceNames returns the key and the name of the current instance of for_each.
func (m *terraformModule) instanceNames() []string {
	each, exists := m.context.Variables["each"]
	if !exists {
		return nil
	}
	names := append(topicNamesIn(each.GetAttr("value")), knownString(each.GetAttr("key")))
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// topicNamesIn returns the attributes of an object that may name a topic. Those that it lacks are "".
func topicNamesIn(value cty.Value) (names []string) {
	if isMap(value) {
		attributes := value.AsValueMap()
		for key := range strings.FieldsSeq(topicNameKeys) {
			names = append(names, knownString(attributes[key]))
		}
	}
	return names
}

// literalAt returns a constant whose range is one line.
func literalAt(value cty.Value, at configfile.Location) *hclsyntax.LiteralValueExpr {
	return &hclsyntax.LiteralValueExpr{
		Val: value, SrcRange: hcl.Range{Filename: at.File, Start: hcl.Pos{Line: at.Line}, End: hcl.Pos{Line: at.Line}},
	}
}

// constantOf evaluates an expression, and moves it to the line that supplies its value.
func (m *terraformModule) constantOf(e hclsyntax.Expression) *hclsyntax.LiteralValueExpr {
	value := m.evaluate(e)
	return literalAt(value, m.locate(e, textOf(value)))
}

// constantParts returns the parts of a template as constants. A literal part keeps its lines.
func (m *terraformModule) constantParts(template *hclsyntax.TemplateExpr) (parts []hclsyntax.Expression) {
	for _, part := range template.Parts {
		if text, isText := m.definitionOf(part).(*hclsyntax.TemplateExpr); isText && text.IsStringLiteral() {
			part = text.Parts[0]
		}
		if _, isLiteral := part.(*hclsyntax.LiteralValueExpr); !isLiteral {
			part = m.constantOf(part)
		}
		parts = append(parts, part)
	}
	return parts
}

// partsOfJoin is like constantParts for a call that joins a list of lines. It returns nil for other expressions.
func (m *terraformModule) partsOfJoin(e hclsyntax.Expression) (parts []hclsyntax.Expression) {
	call, isCall := e.(*hclsyntax.FunctionCallExpr)
	if !isCall || call.Name != "join" || len(call.Args) != 2 {
		return nil
	}
	if list, isList := m.definitionOf(call.Args[1]).(*hclsyntax.TupleConsExpr); isList {
		for _, item := range list.Exprs {
			parts = append(parts, m.constantOf(item), m.constantOf(call.Args[0]))
		}
	}
	return parts
}

// partsOfFile is like constantParts for a call of file or templatefile. It returns nil for other expressions,
// and if the file is not among the input files.
func (m *terraformModule) partsOfFile(e hclsyntax.Expression) (parts []hclsyntax.Expression) {
	call, isCall := m.definitionOf(e).(*hclsyntax.FunctionCallExpr)
	if !isCall || (call.Name != "file" && call.Name != "templatefile") || len(call.Args) == 0 {
		return nil
	}
	name := textOf(m.evaluate(call.Args[0]))
	if f := m.files.byPath[m.pathOf(name)]; len(call.Args) == 1 && f.Text != "" {
		text := literalAt(cty.StringVal(f.Text), f.At(1))
		text.SrcRange.End.Line += strings.Count(f.Text, "\n")
		return []hclsyntax.Expression{text}
	}
	template := m.templateAt(name)
	if template == nil {
		return nil
	}
	inTemplate := *m
	inTemplate.context = m.templateContext(m.evaluate(call.Args[1]))
	for _, part := range template.Parts {
		constant := &hclsyntax.LiteralValueExpr{Val: inTemplate.evaluate(part), SrcRange: part.Range()}
		constant.SrcRange.Start.Line--
		constant.SrcRange.End.Line--
		if variable := referenceOf(part); len(variable) == 1 {
			constant = literalAt(constant.Val,
				cmp.Or(m.nestedValue(call.Args[1], variable[0]).Location, locationOf(constant.SrcRange)))
		}
		parts = append(parts, constant)
	}
	return parts
}

// settingsOfParts reads the text of constant parts as a .properties file. A setting is located at the last part
// that adds to its line. ok is false if an unknown part may hold further settings.
func (m *terraformModule) settingsOfParts(parts []hclsyntax.Expression) (all []Property, ok bool) {
	var text strings.Builder
	origins := []configfile.Location{{}} // of each line
	for _, part := range parts {
		at := locationOf(part.Range())
		for line := range strings.Lines(textOf(m.evaluate(part))) {
			text.WriteString(line)
			if strings.TrimSpace(line) != "" {
				origins[len(origins)-1] = at
			}
			if strings.HasSuffix(line, "\n") {
				origins = append(origins, at)
				at.Line = min(at.Line+1, part.Range().End.Line)
			}
		}
	}
	all, err := configfile.ReadProperties(text.String(), configfile.Location{})
	for i := range all {
		all[i].Location = origins[all[i].Line]
	}
	return all, err == nil && !slices.ContainsFunc(all, func(p Property) bool { return strings.Contains(p.Name, "${") })
}
