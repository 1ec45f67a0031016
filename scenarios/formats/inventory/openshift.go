package inventory

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var templateParameterRegex = regex.Lazy(`\$\{\{(\w+)\}\}|\$\{(\w+)\}`)

// importOpenShiftTemplate imports the objects of a Template, with its parameters replaced as `oc process` does.
// A value that is just one parameter is located where the parameter gets its value.
func (r *reader) importOpenShiftTemplate(f File, n *yamltree.Node) {
	values := parametersOf(f, n)
	expander := configfile.Expander{
		Pattern: templateParameterRegex,
		Budget:  configfile.MaxBytes,
		Lookup: func(match []string) (Property, bool) {
			name := match[1] + match[2]
			if value, found := values[name]; found {
				return value, true
			}
			return Property{Name: name, Value: "${" + name + "}"}, true
		},
	}
	r.imported[f.Path] = true
	r.templateFiles = append(r.templateFiles, f.Path)
	for _, object := range expander.ExpandTree(n.Get("objects")).Values() {
		// A scenario can use only rules on disk.
		if kind := object.TextAt("kind"); kind != "" && kind != "PrometheusRule" {
			r.resources = append(r.resources, object)
		}
	}
}

// parametersOf returns the parameters of a Template that have a value, by name.
func parametersOf(f File, n *yamltree.Node) map[string]Property {
	values := map[string]Property{}
	for _, parameter := range n.Get("parameters").Values() {
		name := parameter.TextAt("name")
		value := parameter.Get("value")
		if given, isGiven := configfile.Find(f.Parameters, name); isGiven {
			values[name] = given
		} else if value != nil &&
			(value.Text != "" || (parameter.Get("generate") == nil && !parameter.Get("required").HasText("true"))) {
			values[name] = Property{Name: name, Value: value.Text, Location: value.Location()}
		}
	}
	return values
}

// withTemplateParameters returns the variables of the commands in a file, followed by the parameters of its
// templates. A container's variable that is just one parameter gets the parameter's value and location.
func withTemplateParameters(f File, variables []Property) []Property {
	if !hasOpenShiftTemplate(f.Text) {
		return variables
	}
	for _, n := range f.Documents() {
		values := parametersOf(f, n)
		for i, v := range variables {
			p, isParameter := values[strings.Trim(v.Value, "${}")]
			if isParameter && strings.HasPrefix(v.Value, "${") {
				variables[i].Value = p.Value
				variables[i].Location = p.Location
			}
		}
		for _, name := range slices.Sorted(maps.Keys(values)) {
			variables = append(variables, values[name])
		}
	}
	return variables
}

var templateKindRegex = regex.Lazy(`kind"?: *"?Template\b`)

func hasOpenShiftTemplate(text string) bool {
	return strings.Contains(text, "objects") && templateKindRegex().MatchString(text)
}

// An openShiftTemplate is a file with templates.
type openShiftTemplate struct {
	File
	declared     []string // the names of the parameters
	variants     []File
	isOverridden bool // whether production has a parameter file
}

// TemplateVariants returns a file without a path for each OpenShift template and parameter file, and one for the
// template's defaults unless production overrides them. consumed holds the files that these replace.
func TemplateVariants(files []File) (variants []File, consumed []string) {
	templates := findTemplates(files)
	for _, f := range files {
		if len(templates) == 0 || !isEnvFile(f.Path) || path.Base(f.Path) == ".env" { // A plain .env is for local runs.
			continue
		}
		// An invalid file is reported when it is imported.
		all, _ := configfile.Read(f.Text, f.At(1))
		owners := templatesOf(f.Path, all, templates)
		// A file with other keys may also configure an application, so it is imported as well.
		isOnlyParameters := len(owners) > 0 && !slices.ContainsFunc(all, func(p Property) bool {
			return !slices.ContainsFunc(owners, func(t *openShiftTemplate) bool { return t.declares(p) })
		})
		for _, t := range owners {
			name := path.Join(strings.Split(f.Path, "/")[clue.Nearness(f.Path, t.Path):]...)
			t.variants = append(t.variants, t.variant(f.Path, all))
			t.isOverridden = t.isOverridden || stage.IsProduction(name) ||
				(isOnlyParameters && !stage.IsNonProduction(name))
		}
		if isOnlyParameters {
			consumed = append(consumed, f.Path)
		}
	}
	for _, t := range templates {
		if len(t.variants) == 0 {
			continue
		}
		variants = append(variants, t.variants...)
		consumed = append(consumed, t.Path)
		if !t.isOverridden {
			variants = append(variants, t.variant(t.Path, nil))
		}
	}
	return variants, consumed
}

func findTemplates(files []File) (all []*openShiftTemplate) {
	for _, f := range files {
		if f.Rendering != nil || !hasOpenShiftTemplate(f.Text) {
			continue
		}
		t := &openShiftTemplate{File: f}
		for _, n := range f.Documents() {
			for _, parameter := range n.Get("parameters").Values() {
				t.declared = append(t.declared, parameter.TextAt("name"))
			}
		}
		all = append(all, t)
	}
	return all
}

// templatesOf returns the templates that declare a key of a parameter file. The file is in or below their folder,
// or, if it has no other keys, in a folder beside it. A file that is named after templates is only for them.
func templatesOf(file string, parameters []Property, templates []*openShiftTemplate) []*openShiftTemplate {
	owners := filter(templates, func(t *openShiftTemplate) bool {
		isBeside := clue.Nearness(file, t.Path) == strings.Count(t.Path, "/")-1 &&
			strings.HasPrefix(path.Ext(file), ".param") &&
			!slices.ContainsFunc(parameters, func(p Property) bool { return !t.declares(p) })
		return slices.ContainsFunc(parameters, t.declares) && (isNextTo(file, t.Path) || isBeside)
	})
	named := filter(owners, func(t *openShiftTemplate) bool {
		return strings.HasPrefix(path.Base(file), clue.Stem(t.Path))
	})
	if len(named) > 0 {
		return named
	}
	return owners
}

func (t *openShiftTemplate) declares(p Property) bool { return slices.Contains(t.declared, p.Name) }

func (t *openShiftTemplate) variant(entry string, parameters []Property) File {
	r := &Rendering{
		Tool: "OpenShift", Entry: entry, Base: t.Path, Names: []string{clue.Stem(t.Path)}, Inputs: []string{t.Path},
	}
	for line := range strings.Count(t.Text, "\n") + 1 {
		r.Origins = append(r.Origins, t.At(line+1))
	}
	return File{Text: t.Text, Rendering: r, Parameters: parameters}
}
