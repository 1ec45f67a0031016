package release

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/formats/configfile"
	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/formats/stage"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file handles an app of apps: a parent chart whose output defines the releases of other charts.

// definesReleases reports whether a template of the chart has an Application or a HelmRelease.
func (s *search) definesReleases(c *chart) bool {
	return slices.ContainsFunc(c.files, func(name string) bool {
		text, _ := s.Read(name) // Rendering reports a file that cannot be read.
		return strings.Contains("/"+name, "/templates/") &&
			clue.ContainsAny(text, "kind: Application", "kind: HelmRelease")
	})
}

// findEnvironmentKey returns the key with which the values files of a parent chart name their environments, as
// values-east.yaml does with `name: east`, and the files that have it. Such a file is an environment even if it is
// called values-base.yaml. It returns nothing unless several files agree.
func (s *search) findEnvironmentKey(c *chart, names []string) (key string, files []string) {
	if !c.isParent {
		return "", nil
	}
	byKey := map[string][]string{}
	for _, name := range names {
		values, _ := s.readMap(name) // Adding the file to a release reports the error.
		own := strings.Trim(strings.Replace(clue.Stem(name), "values", "", 1), "-_.")
		for _, p := range configfile.Flatten(values) {
			if own == "" || p.Value != own {
				continue
			}
			byKey[p.Name] = append(byKey[p.Name], name)
			if len(byKey[p.Name]) > max(1, len(files)) {
				key = p.Name
				files = byKey[p.Name]
			}
		}
	}
	return key, files
}

// withoutSwitchedOff removes the values files of a chart that its parent installs only with other files. It keeps
// those of environments for which the parent may get values that are not among the files.
func (s *search) withoutSwitchedOff(c *chart, names []string) (kept []string) {
	i := slices.IndexFunc(s.releases, func(r Release) bool {
		return r.Chart == c.folder && r.isNested && r.ConcernsKafka
	})
	if i < 0 {
		return names
	}
	parents := map[string]bool{} // the entries of the renderings of parent charts
	for _, f := range s.manifests {
		if isOutputOfChart(f.Rendering) {
			parents[f.Rendering.Entry] = true
		}
	}
	var unused []string
	for _, name := range names {
		isOwn := path.Dir(name) == c.folder
		if isOwn && (s.hasParentWith(path.Base(name)) || (len(parents) > 1 && !stage.IsProduction(path.Base(name)))) {
			unused = append(unused, name)
		} else {
			kept = append(kept, name)
		}
	}
	s.releases[i].Unused = slices.Concat(s.releases[i].Unused, unused)
	s.switchedOff = append(s.switchedOff, unused...)
	return kept
}

// hasParentWith reports whether a parent chart was rendered with a values file that has a base name.
func (s *search) hasParentWith(base string) bool {
	return slices.ContainsFunc(s.manifests, func(f inventory.File) bool {
		return isOutputOfChart(f.Rendering) &&
			slices.ContainsFunc(f.Rendering.Inputs, func(name string) bool { return path.Base(name) == base })
	})
}

func isOutputOfChart(r *inventory.Rendering) bool { return r != nil && r.Tool != "Kustomize" }

// noteSwitchedOff adds one note for all files that withoutSwitchedOff has removed.
func (s *search) noteSwitchedOff() {
	if len(s.switchedOff) > 0 {
		s.addNote(inventory.Note{
			Text: "values files that no rendered Application or HelmRelease uses were skipped: " +
				listFiles(s.switchedOff),
		})
	}
}

// listFiles names the first few of some files.
func listFiles(names []string) string {
	const maxNamed = 3
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > maxNamed {
		names = append(names[:maxNamed], "other files")
	}
	return format.List(names)
}
