package release

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// addArgoApplication adds a release for each source of an Application that is a chart.
func (s *search) addArgoApplication(n *yamltree.Node, gaps ...gap) {
	spec := n.Get("spec")
	sources := spec.ItemsAt("sources")
	if len(sources) == 0 {
		sources = []*yamltree.Node{spec.Get("source")}
	}
	for _, source := range sources {
		s.addArgoSource(n, source, nil, gaps)
	}
}

// addArgoSource adds the releases of one source. names holds the values that were inferred for parameters.
func (s *search) addArgoSource(n, source *yamltree.Node, names []string, gaps []gap) {
	helm := source.Get("helm")
	destination := n.Get("spec", "destination")
	b := s.newResourceBuilder("Argo CD", n, helm.TextAt("releaseName"),
		destination.TextAt("namespace"))
	b.Names = append(b.Names,
		slices.DeleteFunc(slices.Concat(names, []string{nameOf(n), destination.TextAt("name")}),
			func(name string) bool { return name == "" || isTemplated(name) })...)
	if !b.useArgoChart(source) {
		return
	}
	helm = b.withArgoOverrides(source, nameOf(n)).Get("helm")
	b.gaps = slices.Concat(b.gaps, gaps, gapsOf(source, argoSourceKeys), gapsOf(helm, argoHelmKeys))
	if isTemplated(b.Name) {
		b.Name = cmp.Or(b.remote.Name, path.Base(b.Chart))
	}
	if isTemplated(b.Namespace) {
		b.Namespace = ""
	}
	files := helm.ItemsAt("valueFiles")
	isOptional := helm.Get("ignoreMissingValueFiles").HasText("true")
	for _, file := range files {
		bindings := s.findBindings(file.TrimmedText(), b.resolveArgoFile)
		for _, bound := range bindings {
			s.addArgoSource(n, bound.expander().ExpandTree(source), slices.Concat(names, bound.names), gaps)
		}
		if len(bindings) == 0 {
			continue
		}
		if !isOptional || slices.ContainsFunc(bindings, binding.isForProduction) {
			return
		}
		break // Production may have no such file.
	}
	b.addArgoValues(helm, isOptional)
	b.finish()
}

// withArgoOverrides returns a source with the files in its chart that override it ("Parameter Overrides").
func (b *builder) withArgoOverrides(source *yamltree.Node, application string) *yamltree.Node {
	for _, base := range []string{".argocd-source.yaml", ".argocd-source-" + application + ".yaml"} {
		if name := path.Join(b.Chart, base); b.Chart != "" && b.search.Exists(name) {
			override, err := b.search.readMap(name)
			if err != nil {
				b.addUnreadFile(b.Location, name, err)
			}
			b.Inputs = append(b.Inputs, name)
			source = override.MergedOver(source)
		}
	}
	return source
}

func isTemplated(text string) bool { return strings.Contains(text, "{{") }

// useArgoChart selects the chart of a source, and reports whether the source is a release.
func (b *builder) useArgoChart(source *yamltree.Node) bool {
	chart := source.TextAt("chart")
	folder := source.TextAt("path")
	repository := source.TextAt("repoURL")
	switch {
	case isTemplated(chart + folder):
		// Without values of its own, a local chart is audited as its variants are.
		helm := source.Get("helm")
		hasValues := cmp.Or(helm.Get("values"), helm.Get("valuesObject"), helm.Get("parameters")) != nil
		b.search.noteSkipped(newGap(source.Location(),
			"the chart depends on a generator that is not a literal list"),
			concernsKafka(textOf(source)) || (hasValues && b.search.mayInstallKafka(textOf(source))))
		return false
	case chart != "":
		b.useRemoteChart(repository, chart, source.Get("targetRevision"))
	case strings.HasPrefix(repository, "oci://"):
		b.useRemoteChart("", repository, source.Get("targetRevision"))
	case folder != "" && b.useLocalChart(b.search.chartFromRoot(b.Entry, folder)):
	case folder != "" && source.Get("helm") != nil:
		b.useRemoteChart(repository, path.Clean(folder), nil)
	default:
		return false
	}
	return true
}

func (b *builder) resolveArgoFile(name string) string {
	// The path starts at the root of this source, or of another one.
	if first, rest, _ := strings.Cut(name, "/"); first == "" || first[0] == '$' {
		return cmp.Or(b.search.FromRoot(b.Entry, rest), name)
	}
	return path.Join(cmp.Or(b.Chart, b.remote.Name), name)
}

// addArgoValues follows "Helm Value Precedence" in the documentation of Argo CD.
func (b *builder) addArgoValues(helm *yamltree.Node, isOptional bool) {
	for _, file := range helm.ItemsAt("valueFiles") {
		switch name := file.TrimmedText(); {
		case name == "" || (name == "values.yaml" && len(b.Layers) == 0): // The chart's own file always comes first.
		case isOptional && !b.search.Exists(b.resolveArgoFile(name)) && (!isTemplated(name) || isYAML(name)):
		case isTemplated(name):
			b.addGap(file.Location(), "the values file depends on a generator that is not a literal list")
		default:
			b.addFile(file.Location(), b.resolveArgoFile(name))
		}
	}
	b.addInline(cmp.Or(helm.Get("valuesObject"), helm.Get("values")))
	b.setAll(helm.Get("parameters"), false)
}

var argoParameterRegex = regex.Lazy(`\{\{\s*\.?([\w.-]+)\s*\}\}`)

// addArgoApplicationSet adds the Application for each element of the list generators. For any other generator,
// it adds the template once, with its parameters unresolved.
func (s *search) addArgoApplicationSet(n *yamltree.Node) {
	template := n.Get("spec", "template")
	if template == nil {
		return
	}
	gaps := gapsOf(n.Get("spec"), argoSetKeys)
	if patch := n.Get("spec", "templatePatch"); strings.Contains(patch.TrimmedText(), "source") {
		gaps = append(gaps, unappliedGap("templatePatch", patch))
	}
	generators := n.Get("spec", "generators")
	if strings.Contains(textOf(generators), "\ntemplate: \n") {
		gaps = append(gaps, unappliedGap("the template of a generator", generators))
	}
	var elements []*yamltree.Node
	for _, generator := range generators.ItemsOrNil() {
		if list := generator.ItemsAt("list", "elements"); len(list) > 0 {
			elements = append(elements, list...)
		} else if !slices.Contains(elements, nil) {
			elements = append(elements, nil)
		}
	}
	for _, element := range elements {
		expander := configfile.Expander{Pattern: argoParameterRegex, Budget: configfile.MaxBytes}
		expander.Lookup = func(match []string) (configfile.Property, bool) {
			value := element.Get(strings.Split(match[1], ".")...)
			if value == nil {
				return configfile.Property{}, false
			}
			return configfile.Property{Name: match[1], Value: value.Text, Location: value.Location()}, true
		}
		application := expander.ExpandTree(template)
		application.Position = n.Position
		s.addArgoApplication(application, gaps...)
	}
}
