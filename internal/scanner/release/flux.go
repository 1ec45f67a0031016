package release

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// addFluxRelease adds a HelmRelease. Its values override those of valuesFrom, apart from entries with a
// targetPath (fluxcd.io, "Helm Releases").
func (s *search) addFluxRelease(n *yamltree.Node) {
	spec := n.Get("spec")
	b := s.newResourceBuilder("Flux", n, spec.TextAt("releaseName"),
		cmp.Or(spec.Get("targetNamespace"), n.Get("metadata", "namespace")).TrimmedText())
	b.useFluxChart(n)
	b.checkKeys(spec, fluxKeys)
	b.checkKeys(spec.Get("install"), fluxActionKeys)
	b.checkKeys(spec.Get("upgrade"), fluxActionKeys)
	references := spec.ItemsAt("valuesFrom")
	for _, reference := range references {
		if reference == nil || reference.Get("targetPath") != nil {
			continue
		}
		if values := b.referencedValue(reference, n); values != nil {
			b.addInline(values)
		} else if !reference.Get("optional").HasText("true") || s.definesResource(reference, n) {
			b.addGap(reference.Location(), "the values in the %s %s are encrypted or not among the files",
				cmp.Or(reference.TextAt("kind"), "resource"), reference.TextAt("name"))
		}
	}
	b.addInline(spec.Get("values").Transformed(func(n *yamltree.Node) {
		if strings.HasPrefix(n.Text, "${") { // Flux writes the default of a variable as ${NAME:=DEFAULT}.
			n.Text = strings.Replace(n.Text, ":=", ":", 1)
		}
	}))
	for _, reference := range references {
		if target := reference.Get("targetPath"); target != nil {
			b.set(target.Text,
				cmp.Or(b.referencedValue(reference, n), target.Location().Scalar(unknownValue)), false)
		}
	}
	b.finish()
}

func (b *builder) useFluxChart(release *yamltree.Node) {
	s := b.search
	spec := release.Get("spec", "chart", "spec")
	if reference := release.Get("spec", "chartRef"); reference != nil {
		source := s.referencedResource(reference, release).Get("spec")
		if !reference.Get("kind").HasText("HelmChart") {
			b.useRemoteChart("", cmp.Or(source.Get("url"), reference.Get("name")).TrimmedText(),
				cmp.Or(source.Get("ref", "semver"), source.Get("ref", "tag")))
			return
		}
		spec = source
	}
	b.checkKeys(spec, fluxChartKeys)
	old := release.Get("spec", "chart") // Flux 1 has no source resources.
	chart := cmp.Or(spec.Get("chart"), old.Get("name"), old.Get("path")).TrimmedText()
	source := spec.Get("sourceRef")
	if chart == "" {
		b.addGap(release.Location(), "the HelmRelease %s names no chart", nameOf(release))
		return
	}
	if source.Get("kind").HasText("HelmRepository") || !b.useLocalChart(s.chartFromRoot(b.Entry, chart)) {
		repository := cmp.Or(s.referencedResource(source, release).Get("spec", "url"), source.Get("name"),
			old.Get("repository"),
			old.Get("git"))
		b.useRemoteChart(repository.TrimmedText(), chart, cmp.Or(spec.Get("version"), old.Get("version")))
	}
	for _, file := range append([]*yamltree.Node{spec.Get("valuesFile")}, spec.ItemsAt("valuesFiles")...) {
		name := file.TrimmedText()
		if name == "" || (b.Chart == "" && path.Base(name) == "values.yaml") {
			continue
		}
		if source.Get("kind").HasText("HelmRepository") {
			name = path.Join(b.Chart, name)
		} else {
			name = cmp.Or(s.FromRoot(b.Entry, name), name)
		}
		b.addFile(file.Location(), name)
	}
}

// referencedResource returns the nearest resource that has the kind and name of a reference, or nil.
func (s *search) referencedResource(reference, release *yamltree.Node) (nearest *yamltree.Node) {
	const hashLength = 10 // of the suffix that Kustomize's generators add
	kind := reference.TextAt("kind")
	name := reference.TextAt("name")
	if name == "" {
		return nil
	}
	candidates := s.resources[kind]
	if kind == "ConfigMap" || kind == "Secret" {
		candidates = s.resourcesMentioning(name)
	}
	for _, n := range candidates {
		hash, hasPrefix := strings.CutPrefix(nameOf(n), name+"-")
		isMatch := n.Get("kind").HasText(kind) && isInNamespace(n, reference, release) &&
			(nameOf(n) == name || (hasPrefix && len(hash) == hashLength && n.File == reference.File))
		if isMatch &&
			(nearest == nil || clue.Nearness(n.File, reference.File) > clue.Nearness(nearest.File, reference.File)) {
			nearest = n
		}
	}
	return nearest
}

// isInNamespace reports whether a resource may be in the namespace to which a release's reference points.
func isInNamespace(n, reference, release *yamltree.Node) bool {
	wanted := cmp.Or(reference.Get("namespace"), release.Get("metadata", "namespace")).TrimmedText()
	return wanted == "" || wanted == cmp.Or(n.TextAt("metadata", "namespace"), wanted)
}

// definesResource reports whether any file defines the target of a reference, even as a SealedSecret or a generator.
func (s *search) definesResource(reference, release *yamltree.Node) bool {
	name := reference.TextAt("name")
	return slices.ContainsFunc(s.names, func(file string) bool {
		if !isYAML(file) || !strings.Contains(s.Text(file), name) {
			return false
		}
		documents, _ := s.Parse(file, s.Text(file))
		return slices.ContainsFunc(documents, func(n *yamltree.Node) bool {
			isKind := strings.HasSuffix(n.TextAt("kind"), reference.TextAt("kind"))
			return (isKind && nameOf(n) == name && isInNamespace(n, reference, release)) ||
				strings.Contains(textOf(n.Get("secretGenerator")), name)
		})
	})
}

func (s *search) resourcesMentioning(name string) (all []*yamltree.Node) {
	for _, f := range s.manifests {
		if strings.Contains(f.Text, name) &&
			clue.ContainsAny(f.Text, "ConfigMap", "Secret") {
			documents, _ := s.Parse(f.Path, f.Text) // The inventory reports a file that cannot be parsed.
			all = append(all, documents...)
		}
	}
	return all
}

// referencedValue returns the text that an entry of valuesFrom refers to, or nil. The encoded data of a
// Secret is never read.
func (b *builder) referencedValue(reference, release *yamltree.Node) *yamltree.Node {
	n := b.search.referencedResource(reference, release)
	field := "data"
	if reference.Get("kind").HasText("Secret") {
		field = "stringData"
	}
	value := n.Get(field, cmp.Or(reference.TextAt("valuesKey"), "values.yaml"))
	if value == nil || n.Get("sops") != nil {
		return nil
	}
	b.consume(n)
	return value
}
