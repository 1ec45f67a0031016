package vary

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
)

// VariantNames returns a short display name for each scenario variant, given its value for each
// varied key. With one key, the name is the value. With several keys, it has the form "acks=1 with
// RF=2", which has no commas and so can be used in a sentence.
func VariantNames(keys []string, values [][]string) []string {
	settings := make([][]string, len(values))
	for k, key := range ShortKeyNames(keys) {
		all := make([]string, len(values))
		for i := range values {
			all[i] = values[i][k]
		}
		if len(keys) == 1 {
			return shortValueNames(all)
		}
		for i, name := range shortValueNames(all) {
			// Abbreviate the key to leave room for the table's other columns.
			settings[i] = append(settings[i],
				formatSetting(strings.Replace(key, "replication_factor", "RF", 1), name, all[i]))
		}
	}
	names := make([]string, len(values))
	for i, s := range settings {
		names[i] = s[0] + " with " + strings.Join(s[1:], " and ")
	}
	return names
}

// formatSetting returns KEY=NAME, where name is the short name of value. It puts braces around
// entries that were taken from a YAML map.
func formatSetting(key, name, value string) string {
	if name != value && strings.Contains(name, ":") {
		name = "{" + name + "}"
	}
	return key + "=" + name
}

// RowName returns the name of row i in the table.
func (t *Table) RowName(i int) string { return t.rowNames[i] }

// OptionName returns the name of row i for use outside the table, such as "acks=all".
func (t *Table) OptionName(i int) string {
	if len(t.VariedKeys) > 1 {
		return t.RowName(i)
	}
	return formatSetting(t.RowNameHeading(), t.RowName(i), t.Rows[i].VariedValues[0])
}

// listOptions returns the names of the rows as the subject of a sentence, or their number if the
// names would be hard to read.
func (t *Table) listOptions(rows []int) string {
	if len(rows) > max(1, 4-len(t.VariedKeys)) {
		return format.Count(len(rows), "option")
	}
	return format.List(t.optionNames(rows))
}

func (t *Table) optionNames(rows []int) (names []string) {
	for _, i := range rows {
		names = append(names, t.OptionName(i))
	}
	return names
}

// RowNameHeading returns the heading of the table column that holds the row names.
func (t *Table) RowNameHeading() string {
	if len(t.VariedKeys) == 1 {
		return ShortKeyName(t.VariedKeys[0])
	}
	return "option"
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

// Legend returns a "name: value" line for each value that the table shows under an abbreviated
// name.
func (t *Table) Legend() []string {
	var out []string
	for k := range t.VariedKeys {
		var values []string
		for i := range t.Rows {
			values = append(values, t.Rows[i].VariedValues[k])
		}
		for i, name := range shortValueNames(values) {
			if name != values[i] && !slices.Contains(values[:i], values[i]) {
				out = append(out, name+": "+values[i])
			}
		}
	}
	return out
}
