package saved

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// listDefaults returns the sizes and the modelled Kafka settings that a scenario does not set, with their values.
func listDefaults(spec *scenario.Spec) (all []scenario.Override) {
	for _, component := range spec.EffectiveSettings() {
		for _, owner := range component.ComponentPaths {
			for i := range component.Settings {
				s := &component.Settings[i]
				if s.SourceLocation != "" || s.Status != kafkaconfig.Modelled || s.OwnValue == "" {
					continue
				}

				key := "config." + s.OwnName
				if s.IsScenarioKey {
					key = s.Name
				} else if component.DefaultsSource == scenario.FranzGo.DisplayName() && strings.Contains(s.Name, "_") {
					key = "client_options." + s.Name
				}
				all = append(all, scenario.Override{Path: owner + "." + key, Value: s.OwnValue})
			}
		}
	}
	return all
}

// A formerDefault is the value that a key or a Kafka setting had before its default changed.
type formerDefault struct {
	// pattern is a path for --set, in which * stands for every entry of a list. "clusters.*" also covers "cluster".
	pattern string
	value   string
	client  scenario.Client    // limits it to the producers or groups of one library; 0 for all
	fault   scenario.FaultKind // limits it to scenarios with such a fault; 0 for all
	// startsAtZero stands instead of a pattern for parse.Options.StartsAtZero, because no key can pin a trace's start.
	startsAtZero bool
}

// defaults are those that applied to a measurement.
type defaults struct {
	stored []scenario.Override // the result of listDefaults at that time
	former []formerDefault     // oldest first; they cover what stored does not
}

// parse parses a scenario with further overrides that restore the defaults, wherever it sets no value itself.
func (d defaults) parse(source Source, overrides []scenario.Override) (*scenario.Spec, error) {
	source.startsAtZero = slices.ContainsFunc(d.former, func(f formerDefault) bool { return f.startsAtZero })
	spec, err := source.parse(overrides)
	if err != nil {
		return nil, err
	}

	unrestored := map[string]string{} // today's defaults by their paths
	for _, o := range listDefaults(spec) {
		unrestored[o.Path] = o.Value
	}
	var pins []scenario.Override
	for _, o := range d.stored {
		if value, isDefault := unrestored[o.Path]; isDefault && value != o.Value {
			pins = append(pins, o)
		}
		delete(unrestored, o.Path)
	}

	for _, f := range d.former {
		for _, p := range f.findUnset(source, spec, overrides) {
			isPinned := slices.ContainsFunc(pins, func(o scenario.Override) bool { return o.Path == p })
			_, isUnrestored := unrestored[p]
			if !isPinned && (isUnrestored || !f.isSetting()) {
				pins = append(pins, scenario.Override{Path: p, Value: f.value})
			}
		}
	}

	if len(pins) == 0 {
		return spec, nil
	}
	return source.parse(slices.Concat(overrides, pins))
}

// isSetting reports whether f is about a Kafka setting or a client option, rather than a key of the scenario.
func (f formerDefault) isSetting() bool {
	return strings.Contains(f.pattern, ".config.") || strings.Contains(f.pattern, ".client_options.")
}

// findUnset returns the paths that match f, and that have no value in a scenario. spec is the parsed source.
func (f formerDefault) findUnset(source Source, spec *scenario.Spec, overrides []scenario.Override) (paths []string) {
	pattern := f.pattern
	if pattern == "" || (f.fault != 0 && !spec.HasFaultOfKind(f.fault)) {
		return nil
	}
	if spec.Clusters[0].Name == "" {
		pattern = strings.Replace(pattern, "clusters.*", "cluster", 1)
	}

	if f.isSetting() { // The tree does not show the settings that are inherited, or written under other names.
		for _, o := range listDefaults(spec) {
			if isMatch(pattern, o.Path) {
				paths = append(paths, o.Path)
			}
		}
	} else {
		options := parse.Options{Overrides: overrides, ReadFile: source.ReadFile}
		tree := parse.EffectiveTree(source.Name, source.Text, options)
		paths = slices.DeleteFunc(findMissingKeys(tree, "", pattern), func(p string) bool {
			return isInSettingsOnlyProducer(spec, pattern, p)
		})
	}

	return slices.DeleteFunc(paths, func(p string) bool {
		return f.client != 0 && !slices.ContainsFunc(listClients(spec), func(c client) bool {
			return c.library == f.client && strings.HasPrefix(p, c.path+".")
		})
	})
}

// isInSettingsOnlyProducer reports whether a path that matches pattern is in an entry that only configures the producer
// of a group or of a service. Such an entry rejects most keys.
func isInSettingsOnlyProducer(spec *scenario.Spec, pattern, path string) bool {
	key, isOfProducer := strings.CutPrefix(pattern, "producers.*.")
	if !isOfProducer {
		return false
	}
	for i := range spec.Producers { // The name in path contains a * if the entry has a count.
		if isMatch(path, "producers."+spec.Producers[i].Name+"."+key) && spec.ServiceOwningProducer(i) < 0 {
			return false
		}
	}
	return true
}

// findMissingKeys returns the paths that match a pattern, and that are missing below n. prefix is the path of n with a
// final dot. A map or list that a * would cover must exist.
func findMissingKeys(n *yamltree.Node, prefix, pattern string) (paths []string) {
	key, rest, isNested := strings.Cut(pattern, ".")
	switch {
	case key == "*":
		for i, item := range n.Items {
			name := cmp.Or(item.Get("name").TrimmedText(), item.Get("group").TrimmedText(), strconv.Itoa(i))
			if prefix == "faults." { // The group of a fault is its target, and not its name.
				name = strconv.Itoa(i)
			}
			paths = append(paths, findMissingKeys(item, prefix+name+".", rest)...)
		}
		for _, e := range n.Entries {
			paths = append(paths, findMissingKeys(e.Value, prefix+e.Key+".", rest)...)
		}
	case n.Get(key) == nil && !strings.Contains(pattern, "*"):
		return []string{prefix + pattern}
	case n.Get(key) != nil && isNested:
		return findMissingKeys(n.Get(key), prefix+key+".", rest)
	}
	return paths
}

func isMatch(pattern, name string) bool {
	matches, _ := path.Match(pattern, name) // A malformed pattern matches nothing.
	return matches
}

// A client is a producer or a group.
type client struct {
	path    string // for --set
	library scenario.Client
	version kafkaconfig.LibraryVersion
}

func listClients(spec *scenario.Spec) (all []client) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		all = append(all, client{"producers." + p.Name, p.Client, p.ClientVersion})
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		all = append(all, client{"consumers." + g.Name, g.Client, g.ClientVersion})
		if p := g.Writer; p != nil {
			all = append(all, client{"producers." + p.Name, p.Client, p.ClientVersion})
		}
	}
	return all
}
