package inventory

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file handles the inputs of Terraform modules that no file supplies.

// nodesIn returns the nodes of one type in a tree, in the order of the source.
func nodesIn[T hclsyntax.Node](root hclsyntax.Node) (found []T) {
	_ = hclsyntax.VisitAll(root, func(node hclsyntax.Node) hcl.Diagnostics { // The function reports no problems.
		if typed, ok := node.(T); ok {
			found = append(found, typed)
		}
		return nil
	})
	return found
}

func hasOptionalAttributes(constraint hclsyntax.Expression) bool {
	isOptional := func(call *hclsyntax.FunctionCallExpr) bool { return call.Name == "optional" }
	return slices.ContainsFunc(nodesIn[*hclsyntax.FunctionCallExpr](constraint), isOptional)
}

// withDefaults fills in the optional attributes that a value of some type omits. owners are the names above the
// value. HCL's typeexpr is not used, because it evaluates the defaults without a limit and loses their lines.
func (m *terraformModule) withDefaults(constraint hclsyntax.Expression, value cty.Value, owners []string) cty.Value {
	call, isCall := constraint.(*hclsyntax.FunctionCallExpr)
	if !isCall || len(call.Args) == 0 || !value.IsKnown() || value.IsNull() || !value.CanIterateElements() ||
		(value.LengthInt() == 0 && call.Name != "object") {
		return value
	}
	if object, ok := call.Args[0].(*hclsyntax.ObjectConsExpr); ok && isMap(value) {
		return m.objectWithDefaults(object, value, owners)
	}
	attributes := map[string]cty.Value{}
	items := []cty.Value{}
	for key, item := range value.Elements() {
		item = m.withDefaults(call.Args[0], item, append(slices.Clip(owners), knownString(key)))
		attributes[knownString(key)] = item
		items = append(items, item)
	}
	switch {
	case call.Name == "set" && cty.CanSetVal(items):
		return cty.SetVal(items)
	case isMap(value):
		return cty.ObjectVal(attributes)
	}
	return cty.TupleVal(items)
}

func (m *terraformModule) objectWithDefaults(
	object *hclsyntax.ObjectConsExpr,
	value cty.Value,
	owners []string,
) cty.Value {
	m.meter.chargeModule(len(object.Items), object.Range())
	if m.meter.moduleSteps < 0 {
		return cty.DynamicVal
	}
	attributes := map[string]cty.Value{}
	maps.Copy(attributes, value.AsValueMap())
	owners = slices.DeleteFunc(append(slices.Clone(owners), topicNamesIn(value)...), func(name string) bool {
		return name == ""
	})
	for _, item := range object.Items {
		name := literalText(item.KeyExpr)
		constraint := item.ValueExpr
		given, isGiven := attributes[name]
		if call, ok := constraint.(*hclsyntax.FunctionCallExpr); ok && call.Name == "optional" && len(call.Args) > 0 {
			constraint = call.Args[0]
			if len(call.Args) > 1 && (!isGiven || given.IsNull()) {
				given = m.evaluate(call.Args[1])
				m.literals.add(&yamltree.Node{
					Kind: yamltree.Map, Entries: []yamltree.Entry{{Key: name, Value: treeOf(call.Args[1])}},
				}, owners)
			} else if !isGiven {
				given = cty.NullVal(cty.DynamicPseudoType)
			}
		} else if !isGiven {
			continue
		}
		attributes[name] = m.withDefaults(constraint, given, append(slices.Clip(owners), name))
	}
	return cty.ObjectVal(attributes)
}

// checkModuleSource reports the call of a local module for Kafka whose files are missing.
func (r *reader) checkModuleSource(m *terraformModule, call *hclsyntax.Block) {
	source := m.attribute(withoutBlocks(call), "source")
	if folder := path.Join(m.directory, source.Value); strings.HasPrefix(source.Value, ".") &&
		len(r.folders[folder]) == 0 &&
		(clue.NamesKafka(path.Base(folder)) || strings.Contains(path.Base(folder), "msk")) {
		r.note(source.Location, true, "not read: the module %s is not among the files", source.Value)
	}
}
