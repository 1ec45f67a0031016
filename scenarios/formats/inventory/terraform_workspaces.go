package inventory

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Workspace is one of the environments that a Terraform module tells apart by their names.
type Workspace struct {
	Selector string // terraform.workspace, or a variable such as var.environment
	Name     string // the selector's value
	Source   string // a file of the module
}

// OtherWorkspaces is the name that stands for all values which a module does not mention.
const OtherWorkspaces = "other"

// maxWorkspaces limits the environments of one module, because each is read and audited on its own.
const maxWorkspaces = 50

// workspaceSelectorRegex matches the references that select an environment.
var workspaceSelectorRegex = regex.Lazy(
	`\bvar\.(\w+_)?(env|environment|stage|workspace)(_name)?\b|\bterraform\.workspace\b`,
)

// Workspaces returns a file for each environment of the Terraform modules that define a cluster or a topic. Like a
// tfvars file, it selects that environment if it is passed to Read.
func Workspaces(files []File) (found []File) {
	terraform := filter(files, func(f File) bool {
		return IsTerraformFile(f.Path) && len(f.Text) <= configfile.MaxBytes
	})
	if !slices.ContainsFunc(terraform, func(f File) bool { return workspaceSelectorRegex().MatchString(f.Text) }) {
		return nil
	}
	r := newReader(files)
	r.terraform = terraform
	r.indexFiles()
	roots, modules := r.findTerraformModules()
	for _, m := range roots {
		selector, names := m.findWorkspaces(modules)
		if len(names) > maxWorkspaces || !slices.ContainsFunc(names, func(name string) bool {
			before := len(r.Clusters) + len(r.Topics) + len(r.machines)
			r.importTerraformModule(m.withWorkspace(selector, name), modules, 0)
			return len(r.Clusters)+len(r.Topics)+len(r.machines) > before
		}) {
			continue
		}
		first := slices.IndexFunc(m.blocks, func(b *hclsyntax.Block) bool {
			return b.Type != "variable" && len(b.Labels) > 0 && clue.ContainsAny(b.Labels[0], "kafka", "msk")
		})
		for _, name := range names {
			w := &Workspace{Selector: selector, Name: name, Source: m.blocks[max(0, first)].TypeRange.Filename}
			found = append(found, File{Path: w.Source + " (" + name + ")", Module: m.directory, Workspace: w})
		}
	}
	return found
}

// importRootModule imports a module that no other one calls. If its values depend on an environment that the files
// do not select, it is imported as in production, because a default is usually for development.
func (r *reader) importRootModule(m *terraformModule, modules []*terraformModule) {
	if i := slices.IndexFunc(r.files,
		func(f File) bool { return f.Workspace != nil && f.Module == m.directory }); i >= 0 {
		r.importTerraformModule(m.withWorkspace(r.files[i].Workspace.Selector, r.files[i].Workspace.Name), modules, 0)
		return
	}
	selector, names := m.findWorkspaces(modules)
	if len(names) > maxWorkspaces {
		r.note(configfile.Location{File: m.directory}, true,
			"the module has more than %d environments, so only one is read; set %s in a .tfvars file for each",
			maxWorkspaces, selector)
	}
	i := slices.IndexFunc(names, stage.IsProduction)
	if i < 0 {
		i = slices.IndexFunc(names, func(name string) bool {
			return !stage.IsNonProduction(name) && name != OtherWorkspaces
		})
	}
	if i < 0 || m.hasOwnVariables || (m.defaultOf(selector) != "" && !stage.IsNonProduction(m.defaultOf(selector))) {
		r.importTerraformModule(m, modules, 0)
		return
	}
	before := len(r.Clusters)
	r.importTerraformModule(m.withWorkspace(selector, names[i]), modules, 0)
	for _, c := range r.Clusters[before:] {
		c.Assumptions = append(c.Assumptions,
			"No file selects the Terraform environment, so "+selector+" is assumed to be "+names[i]+".")
	}
}

func (m *terraformModule) withWorkspace(selector, name string) *terraformModule {
	instance := m.newInstance()
	instance.workspace = name
	instance.definitions[selector] = literalAt(cty.StringVal(name), locationOf(m.definitions[selector].Range()))
	instance.evaluateDefinitions()
	return instance
}

func (m *terraformModule) defaultOf(selector string) string {
	return knownString(m.evaluate(m.definitions[selector]))
}

// findWorkspaces returns the reference that selects a module's environment, and the values that the module tells
// apart. There are none if a tfvars file or the module's folder selects the environment.
func (m *terraformModule) findWorkspaces(modules []*terraformModule) (selector string, names []string) {
	for _, reference := range slices.Sorted(maps.Keys(m.definitions)) {
		if !workspaceSelectorRegex().MatchString(reference) ||
			path.Ext(m.definitions[reference].Range().Filename) == ".tfvars" {
			continue
		}
		current := m.defaultOf(reference)
		if (current != "" && strings.Contains(m.directory, current)) || !m.isMentioned(reference, modules) {
			continue
		}
		var uses selectorUses
		uses.collect(m.withWorkspace(reference, selectorMark), modules, 0)
		all := uses.workspaces(current)
		if len(all) > 0 && (len(names) == 0 || rankSelector(reference, all) > rankSelector(selector, names)) {
			selector = reference
			names = all
		}
	}
	return selector, names
}

// rankSelector prefers a selector with a value for production, and then one without a prefix, as in var.node_env.
func rankSelector(reference string, names []string) (rank int) {
	if slices.ContainsFunc(names, stage.IsProduction) {
		rank += 2
	}
	if !strings.Contains(strings.TrimSuffix(reference, "_name"), "_") {
		rank++
	}
	return rank
}

// isMentioned reports whether a reference occurs in the module's text. The workspace is also visible in other modules.
func (m *terraformModule) isMentioned(reference string, modules []*terraformModule) bool {
	return slices.ContainsFunc(modules, func(other *terraformModule) bool {
		return (other == m || !strings.HasPrefix(reference, "var.")) &&
			slices.ContainsFunc(other.blocks, func(b *hclsyntax.Block) bool {
				return strings.Contains(m.textOfBlock(b), reference)
			})
	})
}

func (m *terraformModule) textOfBlock(b *hclsyntax.Block) string {
	return m.files.byPath[path.Clean(b.TypeRange.Filename)].Text[b.Range().Start.Byte:b.Range().End.Byte]
}

// selectorMark is the value by which a selector is recognized after it has passed through locals and module inputs.
const selectorMark = "<workspace>"

// selectorUses holds the texts with which a selector is compared, and the keys among which it selects.
type selectorUses struct {
	values     []string
	isComplete bool // any other value is an error
	isDecisive bool // something other than a validation depends on the value
}

// collect adds the uses in a module whose selector is selectorMark, and in the modules that it calls.
func (u *selectorUses) collect(m *terraformModule, modules []*terraformModule, depth int) {
	for _, b := range m.blocks {
		for _, node := range nodesIn[hclsyntax.Node](b) {
			u.addNode(m, node, b.Type == "variable")
		}
		if called := m.calledModule(b, modules); called != nil && depth < maxModuleDepth && m.meter.addInstance(b) {
			u.collect(called.withInputs(m, b), modules, depth+1)
		}
	}
}

func (u *selectorUses) addNode(m *terraformModule, node hclsyntax.Node, isValidation bool) {
	add := func(selector, other hclsyntax.Expression, isComplete bool) {
		if knownString(m.evaluate(selector)) != selectorMark {
			return
		}
		v := m.evaluate(other)
		u.isDecisive = u.isDecisive || !isValidation
		u.values = append(u.values, knownString(v))
		if v.IsKnown() && !v.IsNull() && v.CanIterateElements() {
			for key, item := range v.Elements() {
				u.values = append(u.values, cmp.Or(knownString(key), knownString(item)))
				u.isComplete = u.isComplete || isComplete
			}
		}
	}
	switch e := node.(type) {
	case *hclsyntax.BinaryOpExpr:
		if e.Op == hclsyntax.OpEqual || e.Op == hclsyntax.OpNotEqual {
			add(e.LHS, e.RHS, false)
			add(e.RHS, e.LHS, false)
		}
	case *hclsyntax.IndexExpr:
		add(e.Key, e.Collection, true)
	case *hclsyntax.FunctionCallExpr:
		if len(e.Args) > 1 && (e.Name == "lookup" || e.Name == "contains") {
			add(e.Args[1], e.Args[0], isValidation || (e.Name == "lookup" && len(e.Args) == 2))
		}
	}
}

var workspaceNameRegex = regex.Lazy(`^\w[\w.-]*$`)

// workspaces returns the sorted names, including the selector's default. If none is clearly production and other
// values are allowed, a name for those is added.
func (u *selectorUses) workspaces(current string) []string {
	isInvalid := func(name string) bool { return !workspaceNameRegex().MatchString(name) }
	if !u.isDecisive || !slices.ContainsFunc(u.values, func(name string) bool { return !isInvalid(name) }) {
		return nil
	}
	names := slices.DeleteFunc(append(u.values, current), isInvalid)
	switch {
	case u.isComplete || slices.ContainsFunc(names, stage.IsProduction):
	case !slices.ContainsFunc(names, func(name string) bool { return !stage.IsNonProduction(name) }):
		names = append(names, "production")
	default:
		names = append(names, OtherWorkspaces)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
