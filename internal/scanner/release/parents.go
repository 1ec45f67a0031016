package release

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file handles an app of apps: a parent chart whose output defines the releases of other charts.

// definesReleases reports whether a template of the chart has an Application or a HelmRelease.
func (s *search) definesReleases(c *chart) bool {
	return slices.ContainsFunc(c.files, func(name string) bool {
		return strings.Contains("/"+name, "/templates/") &&
			clue.ContainsAny(s.Text(name), "kind: Application", "kind: HelmRelease")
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

// listFiles names the first few of some files.
func listFiles(names []string) string {
	const maxNamed = 3
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > maxNamed {
		names = append(names[:maxNamed], "other files")
	}
	return format.List(names)
}
