package parse

import (
	"cmp"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// A configSection is a top-level key whose entries have Kafka settings under config.
type configSection struct {
	key   string
	scope kafkaconfig.SettingScope
}

var configSections = []configSection{
	{"cluster", kafkaconfig.BrokerScope},
	{"topics", kafkaconfig.TopicScope},
	{"producers", kafkaconfig.ProducerScope},
	{"consumers", kafkaconfig.ConsumerScope},
}

// settingAtEndOf returns the longest suffix of a dotted path that is the name of a Kafka setting, or "".
func settingAtEndOf(path string) string {
	for path != "" && kafkaconfig.ScopeOfSetting(path) == 0 {
		_, path, _ = strings.Cut(path, ".")
	}
	return path
}

// settingPathHint returns a hint with the paths at which a Kafka setting belongs, or "" if name is not
// a setting. entryPath returns the path of an entry of a section.
func settingPathHint(name string, entryPath func(section string) string) string {
	var paths []string
	for _, section := range configSections {
		if section.scope.DefinesSetting(name) {
			paths = append(paths, entryPath(section.key)+".config."+name)
		}
	}
	if len(paths) == 0 {
		return ""
	}
	return name + " is a Kafka setting, so use " + strings.Join(paths, " or ")
}

// examplePaths returns a function that returns the override path of a section's only entry. If there is no
// single entry, the path has the placeholder NAME.
func examplePaths(root *node) func(section string) string {
	return func(section string) string {
		switch n := root.Get(section); {
		case section == "cluster" && root.Get("clusters") != nil:
			return "clusters.NAME"
		case section == "cluster":
			return section
		case n != nil && len(n.Items) == 1:
			return section + "." + cmp.Or(scenariotree.EntryName(n.Items[0]), "NAME")
		}
		return section + ".NAME"
	}
}

// keyAsSettingHint returns the paths of the Kafka setting that an unknown key stands for, or "". The key
// is either at the top level, or starts the name of a setting in the path of an override.
func (s mapSchema) keyAsSettingHint(root, n *node, e mapEntry) string {
	name := settingAtEndOf(e.OverridePath)
	switch startsName := strings.HasPrefix(name+".", e.Key+"."); {
	case n == root && e.OverridePath == "":
		name = e.Key
	case !startsName && (n != root || closestName(e.Key, s.keyNames()) != ""):
		return ""
	case n != root && s.settingScope() != 0 && s.settingScope().DefinesSetting(name):
		return name + " is a Kafka setting, so use " + strings.TrimSuffix(e.OverridePath, name) + "config." + name
	}
	return settingPathHint(name, examplePaths(root))
}
