package repository

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/release"
	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file finds the folders that a Flux Kustomization or an Argo CD Application builds with Kustomize.

// findGitOpsBuilds returns the distinct builds that the resources in some files define.
func (s *resolution) findGitOpsBuilds(files []inventory.File) (builds []build) {
	count := map[string]int{}
	for _, f := range files {
		if !clue.ContainsAny(f.Text, "kustomize.toolkit.fluxcd.io/", "argoproj.io/v1") {
			continue
		}
		for _, n := range s.parse(f) {
			for _, b := range s.buildsOf(n) {
				if !slices.ContainsFunc(builds, b.hasSameOutput) {
					builds = append(builds, b)
					count[b.folder]++
				}
			}
		}
	}
	for i, b := range builds {
		if count[b.folder] == 1 { // The folder identifies the variant.
			builds[i].entry = cmp.Or(s.kustomizationIn(b.folder), b.entry)
		}
	}
	return builds
}

func (b build) hasSameOutput(other build) bool {
	return b.folder == other.folder && b.overlay.Text == other.overlay.Text &&
		b.variables.Text == other.variables.Text &&
		len(b.unapplied) == 0
}

// harmlessBuildKeys lists the keys of Flux and Argo CD that do not change Kafka's settings, or are applied separately.
const harmlessBuildKeys = `path sourceRef postBuild targetNamespace interval retryInterval timeout prune wait force suspend
	dependsOn healthChecks healthCheckExprs decryption serviceAccountName kubeConfig commonMetadata deletionPolicy
	validation ignoreMissingComponents version commonAnnotations commonAnnotationsEnvsubst forceCommonLabels
	forceCommonAnnotations labelWithoutSelector labelIncludeTemplates`

func (s *resolution) buildsOf(n *yamltree.Node) (builds []build) {
	spec := n.Get("spec")
	group := path.Dir(n.TextAt("apiVersion"))
	newBuild := func(source, fields *yamltree.Node, keys ...string) build {
		b := build{folder: s.FromRoot(n.File, source.TextAt("path")), entry: n.File}
		b.names = slices.DeleteFunc([]string{
			path.Base(b.folder), path.Base(path.Dir(n.File)), n.TextAt("metadata", "name"),
			spec.TextAt("targetNamespace"), spec.TextAt("destination", "namespace"),
		}, func(name string) bool { return name == "" || name == "." })
		b.unapplied = release.UnknownEntries(fields, strings.Join(keys, " ")+" "+harmlessBuildKeys)
		b.overlay = render.GenerateFile("(overlay)", selectFields(fields, keys))
		return b
	}
	switch kind := n.TextAt("kind"); {
	case group == "kustomize.toolkit.fluxcd.io" && kind == "Kustomization":
		b := newBuild(spec, spec, "components", "patches", "images", "namePrefix", "nameSuffix")
		if postBuild := spec.Get("postBuild"); postBuild != nil {
			b.variables = render.GenerateFile("(variables)", s.collectVariables(postBuild))
		}
		if b.folder != "" &&
			(s.kustomizationIn(b.folder) != "" || b.overlay.Text+b.variables.Path != "" || len(b.unapplied) > 0) {
			builds = append(builds, b)
		}
	case group == "argoproj.io" && kind == "Application":
		for _, source := range append([]*yamltree.Node{spec.Get("source")}, spec.ItemsAt("sources")...) {
			b := newBuild(source, source.Get("kustomize"),
				"components", "patches", "replicas", "images", "namespace", "commonLabels", "namePrefix", "nameSuffix")
			if s.kustomizationIn(b.folder) != "" {
				builds = append(builds, b)
			}
		}
	}
	return builds
}

// selectFields returns a map with some of the entries of n, which may be nil.
func selectFields(n *yamltree.Node, keys []string) *yamltree.Node {
	isOther := func(e yamltree.Entry) bool { return !slices.Contains(keys, e.Key) }
	return yamltree.NewMap(yamltree.Position{}, slices.DeleteFunc(slices.Clone(n.EntriesOrNil()), isOther)...)
}

// collectVariables returns the variables of a postBuild section. Of several ConfigMaps with the same name, it
// uses the one that is nearest to the section's file.
func (s *resolution) collectVariables(postBuild *yamltree.Node) (variables *yamltree.Node) {
	for _, from := range postBuild.ItemsAt("substituteFrom") {
		var nearest *yamltree.Node
		name := from.TextAt("name")
		for _, f := range s.files {
			if !from.Get("kind").HasText("ConfigMap") || !strings.Contains(f.Text, "kind: ConfigMap") ||
				!strings.Contains(f.Text, name) {
				continue
			}
			for _, n := range s.parse(f) {
				if n.Get("kind").HasText("ConfigMap") && n.Get("metadata", "name").HasText(name) &&
					(nearest == nil ||
						clue.Nearness(n.File, postBuild.File) > clue.Nearness(nearest.File, postBuild.File)) {
					nearest = n
				}
			}
		}
		variables = nearest.Get("data").MergedOver(variables)
	}
	return postBuild.Get("substitute").MergedOver(variables)
}

// generateKustomization returns the kustomization that Flux generates for a folder without one. It lists the
// manifests below the folder, and the outermost subfolders that have a kustomization.
func (s *resolution) generateKustomization(folder, entry string) render.File {
	var resources []string
	for _, name := range s.Below(folder) {
		resource := ""
		for parent := path.Dir(name); parent != folder && parent != path.Dir(parent); parent = path.Dir(parent) {
			if s.kustomizationIn(parent) != "" {
				resource = parent
			}
		}
		if resource == "" && (path.Ext(name) == ".yaml" || path.Ext(name) == ".yml") {
			if text, err := s.Read(name); err != nil ||
				(strings.Contains("\n"+text, "\napiVersion:") && strings.Contains("\n"+text, "\nkind:")) {
				resource = name
			}
		}
		if resource != "" && !s.isComponent(resource) {
			resources = append(resources, "- "+strconv.Quote(strings.TrimPrefix(resource, folder+"/"))+"\n")
		}
	}
	resources = slices.Compact(resources)
	return render.File{
		Path: path.Join(folder, "kustomization.yml"), Text: "resources:\n" + strings.Join(resources, ""),
		Origins: slices.Repeat([]configfile.Location{{File: entry}}, len(resources)+1),
	}
}

func (s *resolution) isComponent(folder string) bool {
	name := s.kustomizationIn(folder)
	return name != "" && s.readKustomization(name).IsComponent
}
