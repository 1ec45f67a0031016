package release

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file finds the releases that Kubernetes resources define, and those of Fleet and Kustomize.

func (s *search) findResources() {
	var all []*yamltree.Node
	for _, f := range s.manifests {
		if f.Rendering != nil {
			s.renderings[f.Path] = f.Rendering
		}
		if !clue.ContainsAny(f.Text, "fluxcd.io/", "argoproj.io/", "helm.cattle.io/") || s.isChartFile(f.Path) {
			continue
		}
		documents, err := s.Parse(f.Path, f.Text)
		all = append(all, documents...)
		if err != nil && isYAML(f.Path) && clue.ContainsAny(f.Text, "kind: Helm", "kind: Application") {
			s.noteSkipped(unreadFile(f.Path, err), s.mayInstallKafka(f.Text))
		}
	}
	for _, n := range all {
		kind := n.TextAt("kind")
		s.resources[kind] = append(s.resources[kind], n)
	}
	for _, n := range all {
		switch group, _, _ := strings.Cut(n.TextAt("apiVersion"), "/"); n.TextAt("kind") + "." +
			group {
		case "HelmRelease.helm.toolkit.fluxcd.io", "HelmRelease.helm.fluxcd.io":
			s.addFluxRelease(n)
		case "Application.argoproj.io":
			s.addArgoApplication(n)
		case "ApplicationSet.argoproj.io":
			s.addArgoApplicationSet(n)
		case "HelmChart.helm.cattle.io":
			s.addK3sChart(n)
		}
	}
}

func (s *search) newResourceBuilder(tool string, n *yamltree.Node, name, namespace string) *builder {
	b := s.newBuilder(tool, n.Location(), cmp.Or(name, nameOf(n)), namespace)
	b.consume(n)
	return b
}

// consume makes the file of a resource an input of the release, unless it has other resources for the inventory.
func (b *builder) consume(n *yamltree.Node) {
	if b.search.renderings[n.File] != nil {
		return
	}
	documents, _ := b.search.Parse(n.File, b.search.Text(n.File)) // The resource comes from this file.
	if !slices.ContainsFunc(documents, func(other *yamltree.Node) bool {
		kind := other.TextAt("kind")
		return other.Line != n.Line && len(documents) > 1 && !strings.HasSuffix(kind, "Repository") &&
			!slices.Contains([]string{
				"HelmRelease", "HelmChart", "Application", "ApplicationSet", "AppProject", "Namespace", "Secret",
			}, kind)
	}) {
		b.Inputs = append(b.Inputs, n.File)
	}
}

func (s *search) addK3sChart(n *yamltree.Node) {
	spec := n.Get("spec")
	b := s.newResourceBuilder("K3s", n, "", spec.TextAt("targetNamespace"))
	b.useRemoteChart(spec.TextAt("repo"), spec.TextAt("chart"), spec.Get("version"))
	b.checkKeys(spec, k3sKeys)
	b.addInline(spec.Get("valuesContent"))
	for _, config := range s.resources["HelmChartConfig"] {
		if nameOf(config) == nameOf(n) {
			b.checkKeys(config.Get("spec"), "failurePolicy")
		}
	}
	for _, key := range spec.Get("set").Keys() {
		b.set(key, spec.Get("set", key), false)
	}
	b.finish()
}

func (s *search) findKustomizeReleases(name string) {
	if !strings.Contains(s.Text(name), "helmCharts") {
		return
	}
	n, _ := s.readMap(name)
	folder := path.Dir(name)
	for _, entry := range n.ItemsAt("helmCharts") {
		chart := entry.TextAt("name")
		if chart == "" {
			continue
		}
		b := s.newBuilder(helmTool, entry.Location(), cmp.Or(entry.TextAt("releaseName"), chart),
			cmp.Or(entry.Get("namespace"), n.Get("namespace")).TrimmedText())
		home := path.Join(folder, cmp.Or(n.TextAt("helmGlobals", "chartHome"), "charts"))
		if !b.useLocalChart(path.Join(home, chart)) &&
			!b.useLocalChart(path.Join(home, chart+"-"+entry.TextAt("version"), chart)) {
			b.useRemoteChart(entry.TextAt("repo"), chart, entry.Get("version"))
		}
		b.checkKeys(entry, kustomizeChartKeys)
		b.addKustomizeValues(folder, entry)
		b.addFiles(folder, entry.ItemsAt("additionalValuesFiles")...)
		b.finish()
	}
}

// addKustomizeValues follows replaceValuesInline in Kustomize's HelmChartInflationGenerator.go.
func (b *builder) addKustomizeValues(folder string, entry *yamltree.Node) {
	file := entry.Get("valuesFile")
	inline := entry.Get("valuesInline")
	switch mode := entry.Get("valuesMerge"); {
	case inline == nil || mode == nil || mode.HasText("override"):
		b.addFiles(folder, file)
		b.addInline(inline)
	case mode.HasText("merge") && file != nil:
		b.addInline(inline)
		b.addFiles(folder, file)
	default:
		b.gaps = append(b.gaps, unappliedGap("valuesMerge", mode))
	}
}

// findFleetReleases adds the release of a fleet.yaml, once for each of its target customizations.
func (s *search) findFleetReleases(name string) {
	n, err := s.readMap(name)
	folder := path.Dir(name)
	targets := n.ItemsAt("targetCustomizations")
	if err != nil { // The chart is in the same folder by default.
		s.noteSkipped(unreadFile(name, err), s.mayInstallKafka("chart: "+folder+"\n"+s.Text(name)))
	}
	if len(targets) == 0 {
		targets = []*yamltree.Node{nil}
	}
	for _, target := range targets {
		helm := target.Get("helm").MergedOver(n.Get("helm"))
		if helm == nil {
			continue
		}
		chart := helm.TextAt("chart")
		b := s.newBuilder("Fleet", helm.Location(),
			cmp.Or(helm.TextAt("releaseName"), path.Base(folder)),
			cmp.Or(n.Get("namespace"), n.Get("defaultNamespace")).TrimmedText())
		b.Inputs = []string{name}
		if target != nil {
			b.Names = []string{target.TextAt("name")}
		}
		if helm.Get("repo") != nil || !b.useLocalChart(path.Join(folder, chart)) {
			b.useRemoteChart(helm.TextAt("repo"), chart, helm.Get("version"))
		}
		for _, options := range []*yamltree.Node{n.Get("helm"), target.Get("helm")} {
			b.addInline(options.Get("values"))
			b.addFiles(folder, options.ItemsAt("valuesFiles")...)
		}
		b.checkKeys(helm, fleetKeys)
		b.checkKeys(target.MergedOver(n).Get("kustomize"), "")
		b.finish()
	}
}

func nameOf(resource *yamltree.Node) string { return resource.TextAt("metadata", "name") }
