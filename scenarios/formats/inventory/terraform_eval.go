package inventory

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/ext/tryfunc"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
	"github.com/zclconf/go-cty/cty/function"
	"github.com/zclconf/go-cty/cty/function/stdlib"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
)

// A terraformModule holds the Terraform files of one directory. It evaluates expressions that
// depend only on variables, locals and the input files. It calls no provider.
type terraformModule struct {
	directory   string
	blocks      []*hclsyntax.Block
	definitions map[string]hclsyntax.Expression // expressions by reference, such as var.brokers
	constraints map[string]hclsyntax.Expression // the types of the variables that have optional attributes
	context     *hcl.EvalContext
	meter       *terraformMeter // shared by all instances of the module

	root            string           // the directory of the root module
	caller          *terraformModule // nil for a root module
	arguments       hclsyntax.Attributes
	workspace       string // the name of the selected environment, or ""
	hasOwnVariables bool   // a tfvars file for one environment is applied
	files           *terraformFiles
	literals        valueIndex
	documents       []*terraformDocument // those that the module has decoded
}

// unresolvedValue is the value of a setting that cannot be determined from the files.
const unresolvedValue = "${unknown}"

// newTerraformModule parses the files of a module, and reports those that are invalid.
func (r *reader) newTerraformModule(directory string, inputs *terraformFiles) *terraformModule {
	files := filter(r.terraform, func(f File) bool {
		return cmp.Or(f.Module, path.Dir(f.Path)) == directory
	})
	m := &terraformModule{
		directory: directory,
		root:      directory,
		meter: &terraformMeter{
			moduleSteps: maxModuleSteps, copies: map[hclsyntax.Expression]hclsyntax.Expression{}, reader: r,
		},
		files:       inputs,
		constraints: map[string]hclsyntax.Expression{},
	}
	m.definitions = map[string]hclsyntax.Expression{
		"terraform.workspace": literalAt(cty.DynamicVal, configfile.Location{File: directory}),
	}
	var assignments []*hclsyntax.Attribute
	for _, f := range files {
		body, err := configfile.ReadTerraform(f.Path, f.Text)
		switch name := path.Base(f.Path); {
		case err != nil:
			r.noteUnreadable(f, err)
		case path.Ext(name) == ".tf":
			m.blocks = append(m.blocks, body.Blocks...)
		case f.Module != "" || name == "terraform.tfvars" || strings.HasSuffix(name, ".auto.tfvars") ||
			isOnlyVariablesFile(files):
			assignments = append(assignments, sortedAttributes(body)...)
			m.hasOwnVariables = m.hasOwnVariables || f.Module != ""
		case clue.ContainsAny(f.Text, "kafka", "broker"):
			r.note(f.At(0), false,
				"the variables are not applied; to apply them, pass only this .tfvars file with the .tf files")
		}
	}
	for _, b := range m.blocks {
		m.addDefinitions(b)
	}
	for _, a := range assignments {
		m.definitions["var."+a.Name] = a.Expr
	}
	m.evaluateDefinitions()
	return m
}

// calledModule returns the local module that a block calls, or nil.
func (m *terraformModule) calledModule(b *hclsyntax.Block, modules []*terraformModule) *terraformModule {
	if b.Type != "module" || len(b.Labels) != 1 || b.Body.Attributes["source"] == nil {
		return nil
	}
	source := textOf(m.evaluate(b.Body.Attributes["source"].Expr))
	for _, other := range modules {
		if strings.HasPrefix(source, ".") && other.directory == path.Join(m.directory, source) {
			return other
		}
	}
	return nil
}

// newInstance returns a copy of the module whose definitions can be changed, and must then be evaluated.
func (m *terraformModule) newInstance() *terraformModule {
	instance := *m
	instance.definitions = maps.Clone(m.definitions)
	instance.documents = nil
	return &instance
}

// withInputs returns a copy of the module whose variables have the values that a call passes.
func (m *terraformModule) withInputs(caller *terraformModule, call *hclsyntax.Block) *terraformModule {
	instance := m.newInstance()
	instance.root = caller.root
	instance.caller = caller
	instance.arguments = call.Body.Attributes
	instance.workspace = caller.workspace
	instance.definitions["terraform.workspace"] = caller.definitions["terraform.workspace"]
	for _, a := range sortedAttributes(call.Body) {
		instance.definitions["var."+a.Name] = caller.asConstant(a.Expr)
	}
	instance.evaluateDefinitions()
	return instance
}

// asConstant evaluates an expression for use in another module. The values of maps and lists and the lines
// of a text keep their own locations.
func (m *terraformModule) asConstant(e hclsyntax.Expression) hclsyntax.Expression {
	if parts := m.partsOfFile(e); parts != nil {
		return &hclsyntax.TemplateExpr{Parts: parts, SrcRange: e.Range()}
	}
	return m.copyAsConstant(m.definitionOf(e))
}

// copyAsConstant does not follow the references in a map or list, because they may form a cycle.
func (m *terraformModule) copyAsConstant(e hclsyntax.Expression) hclsyntax.Expression {
	switch e := e.(type) {
	case *hclsyntax.ObjectConsExpr:
		object := &hclsyntax.ObjectConsExpr{SrcRange: e.SrcRange}
		for _, item := range e.Items {
			key := literalAt(m.evaluate(item.KeyExpr), locationOf(item.KeyExpr.Range()))
			object.Items = append(object.Items, hclsyntax.ObjectConsItem{
				KeyExpr: key, ValueExpr: m.copyAsConstant(item.ValueExpr),
			})
		}
		return object
	case *hclsyntax.TupleConsExpr:
		list := &hclsyntax.TupleConsExpr{SrcRange: e.SrcRange}
		for _, item := range e.Exprs {
			list.Exprs = append(list.Exprs, m.copyAsConstant(item))
		}
		return list
	case *hclsyntax.TemplateExpr:
		return &hclsyntax.TemplateExpr{Parts: m.constantParts(e), SrcRange: e.SrcRange}
	}
	return m.constantOf(e)
}

// addDefinitions records the locals or the variable that a block defines. A variable without a default
// is unknown.
func (m *terraformModule) addDefinitions(b *hclsyntax.Block) {
	if b.Type == "locals" {
		for _, a := range sortedAttributes(b.Body) {
			m.definitions["local."+a.Name] = a.Expr
		}
	}
	if b.Type != "variable" || len(b.Labels) != 1 {
		return
	}
	name := "var." + b.Labels[0]
	if a := b.Body.Attributes["type"]; a != nil && hasOptionalAttributes(a.Expr) {
		m.constraints[name] = a.Expr
	}
	m.definitions[name] = literalAt(cty.DynamicVal, locationOf(b.TypeRange))
	if a := b.Body.Attributes["default"]; a != nil {
		m.definitions[name] = a.Expr
	}
}

func isOnlyVariablesFile(files []File) bool {
	return len(filter(files, func(f File) bool { return path.Ext(f.Path) == ".tfvars" })) == 1
}

func sortedAttributes(body *hclsyntax.Body) (all []*hclsyntax.Attribute) {
	for _, name := range slices.Sorted(maps.Keys(body.Attributes)) {
		all = append(all, body.Attributes[name])
	}
	return all
}

// evaluateDefinitions evaluates the variables and locals. Each pass resolves one more level of
// references between them.
func (m *terraformModule) evaluateDefinitions() {
	m.context = &hcl.EvalContext{Functions: map[string]function.Function{
		"length":     stdlib.LengthFunc,
		"min":        stdlib.MinFunc,
		"max":        stdlib.MaxFunc,
		"merge":      stdlib.MergeFunc,
		"lookup":     stdlib.LookupFunc,
		"join":       stdlib.JoinFunc,
		"concat":     stdlib.ConcatFunc,
		"slice":      sliceOfUnknownFunc(),
		"coalesce":   stdlib.CoalesceFunc,
		"try":        tryfunc.TryFunc,
		"format":     stdlib.FormatFunc,
		"jsonencode": stdlib.JSONEncodeFunc,
		"lower":      stdlib.LowerFunc,
		"replace":    stdlib.ReplaceFunc,
		"range":      stdlib.RangeFunc,
		"element":    stdlib.ElementFunc,
		"keys":       stdlib.KeysFunc,
		"values":     stdlib.ValuesFunc,
		"flatten":    stdlib.FlattenFunc,
		"tolist":     stdlib.MakeToFunc(cty.List(cty.DynamicPseudoType)),
		"tostring":   stdlib.MakeToFunc(cty.String),
		"tonumber":   stdlib.MakeToFunc(cty.Number),
		"toset":      stdlib.MakeToFunc(cty.Set(cty.DynamicPseudoType)),
		"tomap":      stdlib.MakeToFunc(cty.Map(cty.DynamicPseudoType)),
		"contains":   stdlib.ContainsFunc,
		"trimsuffix": stdlib.TrimSuffixFunc,
		"trimspace":  stdlib.TrimSpaceFunc,
	}}
	m.meter.limitGrowth(m.context.Functions)
	m.addFileFunctions(m.context.Functions)
	m.literals = valueIndex{}
	m.indexLiterals()
	root := cty.StringVal(folderMark + m.root)
	paths := cty.ObjectVal(map[string]cty.Value{
		"module": cty.StringVal(folderMark + m.directory), "root": root, "cwd": root,
	})
	m.context.Variables = map[string]cty.Value{"path": paths}
	for range 4 {
		scopes := map[string]map[string]cty.Value{"var": {}, "local": {}, "terraform": {}}
		for _, reference := range slices.Sorted(maps.Keys(m.definitions)) {
			scope, name, _ := strings.Cut(reference, ".")
			scopes[scope][name] = m.withDefaults(m.constraints[reference], m.evaluate(m.definitions[reference]),
				[]string{name})
		}
		m.context.Variables = map[string]cty.Value{
			"var":       cty.ObjectVal(scopes["var"]),
			"local":     cty.ObjectVal(scopes["local"]),
			"terraform": cty.ObjectVal(scopes["terraform"]),
			"path":      paths,
		}
		m.defineSubnets()
	}
}

// evaluate returns the value of an expression. The parts that cannot be evaluated are unknown.
func (m *terraformModule) evaluate(e hclsyntax.Expression) cty.Value {
	value, problems := m.meter.evaluate(e, m.context)
	if value.Type() == cty.NilType || (problems.HasErrors() && value.IsWhollyKnown()) {
		return cty.DynamicVal
	}
	return value
}

// definitionOf follows references to a variable or local, and returns the expression that defines it.
// It stops at a variable with optional attributes, because the expression lacks their defaults.
func (m *terraformModule) definitionOf(e hclsyntax.Expression) hclsyntax.Expression {
	for range len(m.definitions) {
		if wrapped, ok := e.(*hclsyntax.TemplateWrapExpr); ok {
			e = wrapped.Wrapped
		}
		reference := strings.Join(referenceOf(e), ".")
		if m.definitions[reference] == nil || m.constraints[reference] != nil {
			break
		}
		e = m.definitions[reference]
	}
	return e
}

// referenceOf returns the names in an expression such as var.brokers, or nil for other expressions.
func referenceOf(e hclsyntax.Expression) (names []string) {
	traversal, ok := e.(*hclsyntax.ScopeTraversalExpr)
	if !ok {
		return nil
	}
	names = []string{traversal.Traversal.RootName()}
	for _, step := range traversal.Traversal[1:] {
		attribute, _ := step.(hcl.TraverseAttr) // An index has no name.
		names = append(names, attribute.Name)
	}
	return names
}

func locationOf(r hcl.Range) configfile.Location {
	return configfile.Location{File: r.Filename, Line: r.Start.Line}
}

func textOf(value cty.Value) string {
	text, err := convert.Convert(value, cty.String)
	switch {
	case err != nil || !text.IsKnown():
		return unresolvedValue
	case text.IsNull():
		return ""
	}
	return text.AsString()
}

// findAttribute returns the first attribute with one of the names in a body or its nested blocks.
func findAttribute(body *hclsyntax.Body, names ...string) hclsyntax.Expression {
	for _, name := range names {
		if a := body.Attributes[name]; a != nil {
			return a.Expr
		}
	}
	for _, b := range body.Blocks {
		if e := findAttribute(b.Body, names...); e != nil {
			return e
		}
	}
	return nil
}

// attribute returns the value of an attribute, located where the value is written.
func (m *terraformModule) attribute(body *hclsyntax.Body, names ...string) Property {
	e := findAttribute(body, names...)
	if e == nil {
		return Property{}
	}
	return m.property(names[0], e)
}

func (m *terraformModule) property(name string, e hclsyntax.Expression) Property {
	value := textOf(m.evaluate(e))
	return Property{Name: name, Value: value, Location: m.locate(e, value)}
}

// length returns the number of items of a list, even if the items themselves are unknown.
func (m *terraformModule) length(e hclsyntax.Expression) Property {
	if e == nil {
		return Property{}
	}
	value := m.evaluate(e)
	if value.IsKnown() && !value.IsNull() && value.CanIterateElements() && value.LengthInt() > 0 {
		return countAt(value.LengthInt(), locationOf(m.definitionOf(e).Range()))
	}
	return Property{}
}

// settings returns the Kafka settings in a map or in the text of a .properties file. ok is false if
// the expression cannot be evaluated.
func (m *terraformModule) settings(e hclsyntax.Expression) (all []Property, ok bool) {
	e = m.definitionOf(e)
	switch e := e.(type) {
	case *hclsyntax.ObjectConsExpr:
		for _, item := range e.Items {
			all = append(all, m.property(textOf(m.evaluate(item.KeyExpr)), item.ValueExpr))
		}
		return all, true
	case *hclsyntax.TemplateExpr:
		return m.settingsOfParts(m.constantParts(e))
	}
	if parts := slices.Concat(m.partsOfFile(e), m.partsOfJoin(e)); parts != nil {
		return m.settingsOfParts(parts)
	}
	all, ok = settingsOfValue(m.evaluate(e), locationOf(e.Range()))
	for i, p := range all {
		all[i].Location = m.locate(e, p.Value, p.Name)
	}
	return all, ok
}

func settingsOfValue(value cty.Value, at configfile.Location) (all []Property, ok bool) {
	switch {
	case !value.IsKnown():
		return nil, false
	case value.IsNull():
	case isMap(value):
		for key, item := range value.Elements() {
			if !item.IsNull() {
				all = append(all, Property{Name: textOf(key), Value: textOf(item), Location: at})
			}
		}
	default:
		all, _ = configfile.Read(textOf(value), at) // The text is JSON or properties. An invalid one has no settings.
		for i := range all {
			all[i].Location = at
		}
	}
	return all, true
}

// forEachInstance calls visit for each instance of a resource, with count or each defined.
// It reports whether the instances could be determined.
func (m *terraformModule) forEachInstance(b *hclsyntax.Block, visit func()) bool {
	const maxCount = 1000
	if !m.meter.addInstance(b) { // Otherwise an unknown count would stand for one instance.
		return false
	}
	count, ok := Count(m.attribute(withoutBlocks(b), "count"))
	if ok && count <= maxCount {
		defer delete(m.context.Variables, "count")
		for i := range count {
			m.context.Variables["count"] = cty.ObjectVal(map[string]cty.Value{"index": cty.NumberIntVal(int64(i))})
			if !m.meter.addInstance(b) {
				return false
			}
			visit()
		}
		return true
	}
	if b.Body.Attributes["for_each"] == nil {
		visit()
		return true
	}
	instances := m.evaluate(b.Body.Attributes["for_each"].Expr)
	if !instances.IsKnown() || instances.IsNull() || !instances.CanIterateElements() {
		return false
	}
	defer delete(m.context.Variables, "each")
	for key, value := range instances.Elements() {
		m.context.Variables["each"] = cty.ObjectVal(map[string]cty.Value{"key": key, "value": value})
		if !m.meter.addInstance(b) {
			return false
		}
		visit()
	}
	return true
}

func withoutBlocks(b *hclsyntax.Block) *hclsyntax.Body {
	return &hclsyntax.Body{Attributes: b.Body.Attributes}
}
