package release

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file reads the entries of a Helmfile's releases.

func (h *helmfile) addReleases() {
	parts := map[int][]gap{} // by the line of a release
	for _, g := range h.skipped {
		line := 0
		for _, n := range h.releases {
			if n.File == g.File && n.Line <= g.Line && !clue.ContainsAny(g.text, "chart:", "<<") {
				line = max(line, n.Line)
			}
		}
		parts[line] = append(parts[line], g)
		if line == 0 || strings.Contains(g.text, "- name:") {
			h.noteUnassigned(g)
		}
	}
	first := len(h.search.releases)
	for _, n := range h.releases {
		h.addRelease(n, slices.DeleteFunc(slices.Clone(parts[n.Line]), func(g gap) bool {
			return g.File != n.File || g.Line == 0
		}))
	}
	for i := first; i < len(h.search.releases); i++ {
		h.search.releases[i].Unused = h.unused
	}
	for _, name := range h.unused {
		h.search.isUsed[name] = true
	}
}

// withInherited returns a release with the fields of its templates. Their lists come before its own.
func (h *helmfile) withInherited(n *yamltree.Node) *yamltree.Node {
	for _, parent := range slices.Backward(n.ItemsAt("inherit")) {
		template := *cmp.Or(h.root.Get("templates", parent.TextAt("template")), parent)
		template.Entries = slices.DeleteFunc(slices.Clone(template.Entries), func(e yamltree.Entry) bool {
			return slices.Contains(strings.Fields(textOf(parent.Get("except"))), e.Key)
		})
		merged := *n.MergedOver(&template)
		merged.Entries = slices.Clone(merged.Entries)
		for i, e := range merged.Entries {
			if inherited := template.Get(e.Key); len(inherited.ItemsOrNil()) > 0 {
				list := *inherited
				list.Items = slices.Concat(list.Items, n.ItemsAt(e.Key))
				merged.Entries[i].Value = &list
			}
		}
		if nested := template.Get("inherit"); nested != nil { // The unknown key leaves the release unread.
			merged.Entries = append(merged.Entries, yamltree.Entry{Key: "inherit in a template", Value: nested})
		}
		n = &merged
	}
	return n
}

func (h *helmfile) addRelease(n *yamltree.Node, skipped []gap) {
	n = h.withInherited(n)
	own := TemplateRelease{Name: n.TextAt("name")}
	own.Namespace = h.expand(n.Get("namespace"), own).TrimmedText()
	own.Chart = h.expand(n.Get("chart"), own).TrimmedText()
	if !h.isInstalled(n, own) {
		for _, item := range n.ItemsAt("values") {
			if name := h.resolve(item.TrimmedText()); h.search.Exists(name) {
				h.unused = append(h.unused, name)
			}
		}
		return
	}
	b := h.search.newBuilder("Helmfile", n.Location(), own.Name, own.Namespace)
	b.Entry = h.name
	b.Inputs = slices.Clone(h.inputs)
	b.gaps = slices.Concat(skipped, h.unread, gapsOf(n, helmfileKeys), gapsOf(h.root.Get("helmDefaults"), helmfileKeys))
	if h.environment != defaultEnvironment {
		b.Names = []string{h.environment}
	}
	if strings.Contains(path.Base(own.Chart), unknownValue) {
		b.ConcernsKafka = h.search.mayInstallKafka("chart: " + own.Chart)
		b.addGap(b.Location, "the name of the chart is computed")
	} else if !b.useLocalChart(h.resolve(own.Chart)) {
		b.useRemoteChart(h.repositoryOf(own.Chart), own.Chart, h.expand(n.Get("version"), own))
	}
	handler := cmp.Or(n.Get("missingFileHandler"), h.root.Get("missingFileHandler"))
	for _, item := range slices.Concat(h.expand(n.Get("valuesTemplate"), own).ItemsOrNil(),
		n.ItemsAt("values"), n.ItemsAt("secrets")) {
		h.addValues(b, item, own, handler != nil && !handler.HasText("Error"))
	}
	b.setAll(h.expand(n.Get("setTemplate"), own), false)
	b.setAll(n.Get("set"), false)
	b.setAll(n.Get("setString"), true)
	b.finish()
	if b.ConcernsKafka {
		for _, g := range h.missing {
			h.search.addNote(b.NoteAbout(g.Location, g.reason, false))
		}
	}
}

func (h *helmfile) isInstalled(n *yamltree.Node, release TemplateRelease) bool {
	condition := n.TextAt("condition")
	return cmp.Or(h.expand(n.Get("installedTemplate"), release), n.Get("installed")).TrimmedText() != "false" &&
		(condition == "" || !h.state().Get(strings.Split(condition, ".")...).HasText("false"))
}

// expand evaluates the strings in a field of a release, which Helmfile treats as templates of their own.
func (h *helmfile) expand(field *yamltree.Node, release TemplateRelease) *yamltree.Node {
	return field.Transformed(func(n *yamltree.Node) {
		n.Text = strings.ReplaceAll(n.Text, "{{ .Release.Name }}", release.Name)
		if !isTemplated(n.Text) { // The usual case needs no process.
			return
		}
		state := replaceText(h.state(), unknownValue, UnknownOutput)
		t := Template{
			File: h.name, Text: "=" + n.Text, Folder: path.Dir(h.name), Environment: h.environment, Release: release,
		}
		if out, err := h.search.execute(t, state); err != nil || len(out.Skipped) > 0 {
			n.Text = unknownValue
		} else { // The prefix has kept an unknown value from counting as a block of YAML.
			n.Text = strings.ReplaceAll(strings.TrimPrefix(out.Text, "="), UnknownOutput, unknownValue)
		}
	})
}

// repositoryOf returns the URL of the repository in a chart's name such as bitnami/kafka, or "".
func (h *helmfile) repositoryOf(chart string) string {
	return findNamed(h.root.ItemsAt("repositories"), path.Dir(chart)).TextAt("url")
}

// addValues adds an entry of a release's values or secrets, which is a map or the name of a file.
func (h *helmfile) addValues(b *builder, item *yamltree.Node, release TemplateRelease, isOptional bool) {
	if item.TrimmedText() == "" {
		earlier := b.values
		b.addInline(item)
		if earlier != nil && item.IsMap() { // A further key belongs in the values file, not in a generated map.
			b.values.Position = earlier.Position
		}
		return
	}
	name := h.resolve(h.expand(item, release).TrimmedText())
	switch e, err := h.readValues(name, h.state(), release); {
	case strings.Contains(name, unknownValue):
		b.addGap(item.Location(), "%s", skippedReason)
	case !h.search.Exists(name) && isOptional:
	case err != nil:
		b.addUnreadFile(item.Location(), name, err)
	case path.Ext(name) == ".gotmpl":
		b.Inputs = append(append(b.Inputs, name), e.inputs...)
		b.gaps = append(b.gaps, e.skipped...)
		b.addLayer("", e.root)
	default:
		b.addLayer(name, e.root)
	}
}
