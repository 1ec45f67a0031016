package vary

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// VariantNames returns a short display name for each scenario variant, given its value for each
// varied key. With one key, the name is the value. With several keys, it has the form "acks=1 with
// RF=2", which has no commas and so can be used in a sentence.
func VariantNames(keys []string, values [][]string) []string {
	settings := make([][]string, len(values))
	for k, key := range ShortKeyNames(keys) {
		all := lists.Map(values, func(own []string) string { return own[k] })
		if len(keys) == 1 {
			return ShortValueNames(all)
		}
		for i, name := range ShortValueNames(all) {
			// Abbreviate the key to leave room for the table's other columns.
			settings[i] = append(settings[i],
				formatSetting(strings.Replace(key, "replication_factor", "RF", 1), name, all[i]))
		}
	}
	return lists.Map(settings, func(s []string) string { return s[0] + " with " + strings.Join(s[1:], " and ") })
}

// formatSetting returns KEY=NAME, where name is the short name of value. It puts braces around
// entries that were taken from a YAML map.
func formatSetting(key, name, value string) string {
	if name != value && strings.Contains(name, ":") {
		name = "{" + name + "}"
	}
	return key + "=" + name
}

// OptionName returns the name of a variant in a sentence, such as "acks=all". heading is from VariantNames.
func OptionName(keys, values []string, heading string) string {
	if len(keys) > 1 {
		return heading
	}
	return formatSetting(ShortKeyName(keys[0]), heading, values[0])
}

// ShortKeyNames returns the ShortKeyName of each key. Keys that would get the same name keep their
// whole path, except for its first part.
func ShortKeyNames(keys []string) (names []string) {
	for _, key := range keys {
		name := ShortKeyName(key)
		if slices.ContainsFunc(keys, func(other string) bool { return other != key && ShortKeyName(other) == name }) {
			name = key[strings.IndexByte(key, '.')+1:]
		}
		names = append(names, name)
	}
	return names
}

// ShortKeyName returns the last part of a key path, such as "acks" for producers.p.config.acks. A
// Kafka setting is kept whole, and a generic word such as "max" keeps the part before it.
func ShortKeyName(key string) string {
	for _, separator := range []string{".config.", ".client_options.", ".hardware."} {
		if _, setting, found := strings.Cut(key, separator); found {
			return setting
		}
	}
	parts := strings.Split(key, ".")
	last := len(parts) - 1
	if last > 0 && slices.Contains([]string{"min", "max", "kind", "time"}, parts[last]) {
		last--
	}
	return strings.Join(parts[last:], ".")
}

// Legend returns a "name: value" line for each value that VariantNames abbreviates.
func Legend(variants []Variant) (lines []string) {
	for k := range variants[0].Values {
		values := lists.Map(variants, func(v Variant) string { return v.Values[k] })
		for i, name := range ShortValueNames(values) {
			if name != values[i] && !slices.Contains(values[:i], values[i]) {
				lines = append(lines, name+": "+values[i])
			}
		}
	}
	return lines
}
