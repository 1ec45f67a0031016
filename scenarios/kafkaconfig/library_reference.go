package kafkaconfig

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// WriteLibraryReference writes the Markdown reference of a library that has its own setting names.
func WriteLibraryReference(out *strings.Builder, library ClientLibrary) {
	for i, scope := range []SettingScope{ProducerScope, ConsumerScope} {
		if i > 0 {
			out.WriteString("\n")
		}
		c := library.Catalog(scope, LibraryVersion{})
		c.writeModelledSettings(out)
		fmt.Fprintf(out,
			"\nThese %s settings are not modelled. A value other than the one in parentheses causes a warning:\n\n",
			scope)
		out.WriteString("| Settings | Effect |\n|---|---|\n")
		writeSettingGroupRows(out, scope, c.unmodelled, c.ifUnused(UnusedSetting.formatWithAssumedValues))
		fmt.Fprintf(out, "\nThese %s settings do not affect the results:\n\n| Settings | Reason |\n|---|---|\n", scope)
		writeSettingGroupRows(out, scope, c.harmless, c.ifUnused(func(e UnusedSetting) string {
			return "`" + e.Name + "`"
		}))
	}
}

// ifUnused wraps describe so that it skips the settings that have a rule.
func (c *ClientCatalog) ifUnused(describe func(UnusedSetting) string) func(UnusedSetting) string {
	return func(e UnusedSetting) string {
		if name, _ := c.Canonical(e.Name, ""); c.IsModelled(name) {
			return ""
		}
		return describe(e)
	}
}

func (c *ClientCatalog) writeModelledSettings(out *strings.Builder) {
	code := func(text string) string { return strings.TrimPrefix("`"+text+"`", "``") }
	var rows []string
	for _, s := range c.spellings {
		value := strings.Replace(code(s.defaultValue), code(JavaLongMaxText), "", 1)
		rows = append(rows, fmt.Sprintf("| `%s` | `%s` | %s | %s |\n",
			s.name, s.kafkaName, value, c.describeEarlierVersions(s.kafkaName)))
	}
	for _, rule := range c.Rules {
		if findByKafkaName(c.spellings, rule.Name) == nil && !isQuotaSetting(rule.Name) {
			rows = append(rows, fmt.Sprintf("| `%s` | none: %s | %s | %s |\n",
				rule.Name, rule.Description, code(rule.Default), c.describeEarlierVersions(rule.Name)))
		}
	}
	slices.Sort(rows)
	fmt.Fprintf(out, "| Setting of a %s | Kafka's name | Default | Earlier versions |\n|---|---|---|---|\n%s",
		c.Scope, strings.Join(rows, ""))
}

// describeEarlierVersions describes a setting's earlier defaults, and when it was added or removed.
func (c *ClientCatalog) describeEarlierVersions(name string) string {
	var parts []string
	lifetime := c.lifetime(name)
	for _, e := range c.Library.definition().earlier[c.Scope-ProducerScope] {
		for pair := range strings.FieldsSeq(e.settings) {
			if value, matches := strings.CutPrefix(pair, name+"="); matches && e.before != lifetime.added {
				_, value = c.Own(name, value)
				parts = append(parts, fmt.Sprintf("`%s` before %s%s",
					value, e.before, map[producerCondition]string{withIdempotence: " if idempotent"}[e.only]))
			}
		}
	}
	if release := cmp.Or(lifetime.added, lifetime.removed); release != (LibraryVersion{}) {
		parts = append(parts,
			map[bool]string{true: "added in ", false: "removed in "}[release == lifetime.added]+release.String())
	}
	return strings.Join(parts, "; ")
}
