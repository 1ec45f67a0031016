package compare

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A SettingChange is a setting whose value differs between the files of A and those of B.
type SettingChange struct {
	Name string // the end of the setting's path, such as "scaleUp.stabilizationWindowSeconds"
	A, B string // the values as written; "" if the setting is absent
}

// A writtenSetting is one scalar in a scenario or in a file that it imports.
type writtenSetting struct{ path, value string }

var keysShownSeparately = []string{"scenario", "description", "runs", "replications", "seed", "objectives", "expect"}

func withoutKeys(settings []writtenSetting, keys []string) []writtenSetting {
	return slices.DeleteFunc(settings, func(s writtenSetting) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return strings.HasPrefix(s.path+".", key+".") })
	})
}

// SettingsChangedBetween is like Comparison.ChangedSettings for two versions of a scenario, but includes overrides.
func SettingsChangedBetween(a, b *scenario.Spec) []SettingChange {
	read := func(spec *scenario.Spec) []writtenSetting {
		settings := readYAMLSettings(spec.Text)
		for _, o := range spec.Overrides {
			settings = append(settings, writtenSetting{o.Path, o.Value})
		}
		return withoutKeys(settings, keysShownSeparately)
	}
	return appendFileChanges(diffSettings(read(a), read(b)), a.Files, b.Files)
}

// changedSettings returns the settings that differ between two scenarios, and between the files that
// both import. It omits the keys that an override replaces, and those that reports show separately.
func changedSettings(a, b *Input) (changes []SettingChange) {
	ignored := slices.Clone(keysShownSeparately)
	for _, override := range slices.Concat(a.Overrides, b.Overrides, a.Set.About.Overrides, b.Set.About.Overrides) {
		key, _, _ := strings.Cut(override, "=")
		ignored = append(ignored, key)
	}
	read := func(in *Input) []writtenSetting { return withoutKeys(readYAMLSettings(in.Set.About.Text), ignored) }
	return appendFileChanges(diffSettings(read(a), read(b)), a.Files, b.Files)
}

// appendFileChanges adds the changes in imported files, which replace those of the files' names.
func appendFileChanges(changes []SettingChange, a, b []scenario.File) []SettingChange {
	if len(a) != len(b) { // The files cannot be paired by position.
		return changes
	}
	for i, fileA := range a {
		if inFile := diffSettings(readFileSettings(fileA), readFileSettings(b[i])); len(inFile) > 0 {
			isFileName := func(c SettingChange) bool { return c.A == fileA.Name && c.B == b[i].Name }
			changes = append(slices.DeleteFunc(changes, isFileName), inFile...)
		}
	}
	return changes
}

// readFileSettings returns the settings of an imported manifest or settings file, and nothing for
// other files, such as traffic.
func readFileSettings(f scenario.File) (all []writtenSetting) {
	extension := path.Ext(f.Name)
	if !slices.Contains([]string{".yaml", ".yml", ".properties"}, extension) {
		return nil
	}
	all = readYAMLSettings(f.Text)
	if len(all) > 0 && extension != ".properties" {
		return all
	}
	all = nil
	for line := range strings.Lines(f.Text) { // A Spec stores a YAML settings file as properties, too.
		if name, value, found := strings.Cut(strings.TrimSpace(line), "="); found {
			all = append(all, writtenSetting{name, value})
		}
	}
	return all
}

// readYAMLSettings returns the scalars of a YAML map, or nothing if the text is not one.
func readYAMLSettings(text string) []writtenSetting {
	root, problems := yamltree.Read([]byte(text), true)
	if len(problems) > 0 || root == nil || root.Kind != yamltree.Map {
		return nil
	}
	return flattenYAML(root, "")
}

// flattenYAML returns the scalars below n. As in --set, a list item is addressed by its name if it
// has one, and otherwise by its index.
func flattenYAML(n *yamltree.Node, prefix string) (all []writtenSetting) {
	if n.Kind == yamltree.Scalar {
		return []writtenSetting{{strings.TrimPrefix(prefix, "."), n.Text}}
	}
	for _, e := range n.Entries {
		all = append(all, flattenYAML(e.Value, prefix+"."+e.Key)...)
	}
	for i, item := range n.Items {
		key := strconv.Itoa(i)
		if name := cmp.Or(item.Get("name"), item.Get("group")); name != nil {
			key = name.Text
		}
		all = append(all, flattenYAML(item, prefix+"."+key)...)
	}
	return all
}

// diffSettings returns the settings whose values differ. It returns nothing if either list is empty,
// because that file is unknown.
func diffSettings(a, b []writtenSetting) (changes []SettingChange) {
	if len(a) == 0 || len(b) == 0 {
		return nil
	}
	values := map[string][2]string{}
	var paths []string
	for side, settings := range [][]writtenSetting{a, b} {
		for _, s := range settings {
			pair, isKnown := values[s.path]
			if !isKnown {
				paths = append(paths, s.path)
			}
			pair[side] = s.value
			values[s.path] = pair
		}
	}
	for _, p := range paths {
		if pair := values[p]; pair[0] != pair[1] {
			changes = append(changes, SettingChange{shortenPath(p), pair[0], pair[1]})
		}
	}
	return changes
}

// shortenPath removes the structural parts from the path of a setting in a Kubernetes manifest.
func shortenPath(p string) string {
	for _, separator := range []string{"spec.", ".behavior.", ".metadata."} {
		if before, rest, found := strings.Cut(p, separator); found && !strings.HasSuffix(before, "config") {
			p = rest
		}
	}
	return p
}
