package importer

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A clientSection holds the properties of one client, and those that all clients of its application share.
type clientSection struct {
	name       string
	properties []property
}

// clientKeyRegexes match the keys of which a client has only one. The group is the section of the key.
var clientKeyRegexes = map[kafkaconfig.SettingScope]regex.Pattern{
	kafkaconfig.ConsumerScope: regex.Lazy(`^(.*?\.)(?:group[._-]?id|consumer[._-]?group)$`),
	kafkaconfig.ProducerScope: regex.Lazy(`^(.*?\.)(?:request\.)?(?:required[._-]?)?acks$`),
}

var producerAddressRegex = regex.Lazy(
	`^(.*(?:produc|publish|writer).*?\.)(?:bootstrap[._-]?servers|metadata\.broker\.list|brokers)$`,
)

// splitClientSections returns one section for each client of an application without a framework, so that the
// settings of one do not hide the defaults of another. Beside a section for production, it leaves out
// those such as development.
func splitClientSections(scope kafkaconfig.SettingScope, all []property) (sections []clientSection) {
	prefixes := findClientPrefixes(all, clientKeyRegexes[scope])
	if scope == kafkaconfig.ProducerScope {
		if addressed := findClientPrefixes(all, producerAddressRegex); len(addressed) > len(prefixes) {
			prefixes = addressed
		}
		// An outer section has the defaults of the producers in it.
		prefixes = slices.DeleteFunc(slices.Clone(prefixes), func(outer string) bool {
			return isSharedPrefix(outer, outer, prefixes)
		})
	}
	if len(prefixes) < 2 || detectFramework(scope, all).name != "" {
		return []clientSection{{properties: all}}
	}
	hasProduction := slices.ContainsFunc(prefixes, func(own string) bool {
		return stage.IsProduction(sectionName(own))
	})
	for _, own := range prefixes {
		name := sectionName(own)
		s, isStage := stage.Of(name)
		if hasProduction && isStage && s.Kind != stage.Production && s.Strength == stage.Strong {
			continue
		}
		sections = append(sections, clientSection{name, slices.DeleteFunc(slices.Clone(all), func(p property) bool {
			key := sectionKey(p)
			return slices.ContainsFunc(prefixes, func(other string) bool {
				return strings.HasPrefix(key, other) && !strings.HasPrefix(own, other)
			})
		})})
	}
	return sections
}

// sectionName returns the last element of a prefix.
func sectionName(prefix string) string {
	return strings.TrimPrefix(path.Ext("."+strings.TrimSuffix(prefix, ".")), ".")
}

func sectionKey(p property) string { return strings.ToLower(normalizePropertyName(p.name)) }

// findClientPrefixes returns the shortest prefixes that tell the matching keys of one file apart.
func findClientPrefixes(all []property, key regex.Pattern) (prefixes []string) {
	var sections []string
	file := ""
	for _, p := range all {
		parts := key().FindStringSubmatch(sectionKey(p))
		if parts != nil && cmp.Or(file, p.File) == p.File && !slices.Contains(sections, parts[1]) {
			file = p.File
			sections = append(sections, parts[1])
		}
	}
	for _, own := range sections {
		prefix := ""
		for element := range strings.SplitAfterSeq(own, ".") {
			if isSharedPrefix(prefix, own, sections) {
				prefix += element
			}
		}
		prefixes = append(prefixes, prefix)
	}
	return prefixes
}

// isSharedPrefix reports whether a section other than own starts with a prefix.
func isSharedPrefix(prefix, own string, sections []string) bool {
	return slices.ContainsFunc(sections, func(other string) bool {
		return other != own && strings.HasPrefix(other, prefix)
	})
}

// withoutMicronautNames renames the sections that would make an application in another language look like Micronaut.
func withoutMicronautNames(all []property, libraries []dependency.Client) []property {
	if len(libraries) == 0 ||
		slices.ContainsFunc(libraries, func(c dependency.Client) bool { return c.Library == kafkaconfig.Java }) {
		return all
	}
	singular := strings.NewReplacer("kafka.consumers", "kafka.consumer", "kafka.producers", "kafka.producer")
	for i := range all {
		all[i].name = singular.Replace(all[i].name)
	}
	return all
}
