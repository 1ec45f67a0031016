package kafkaconfig

import (
	"fmt"
	"strings"
)

// WriteReference lists what the model uses of a place's settings, with the defaults of the Java client where clients differ.
func WriteReference(out *strings.Builder, place Scope) {
	out.WriteString("| setting | default | meaning |\n|---|---|---|\n")
	var defaults []string
	for _, rule := range place.Table().Rules() {
		value := "`" + rule.Default + "`"
		switch rule.Default {
		case "":
			value = ""
		case MaxLong:
			value = "never"
		}
		if rule.Meaning == "" {
			defaults = append(defaults, "`"+rule.Name+"`")
			continue
		}
		fmt.Fprintf(out, "| `%s` | %s | %s |\n", rule.Name, value, rule.Meaning)
	}
	if defaults != nil {
		fmt.Fprintf(out, "\nDefaults of all topics: %s.\n", strings.Join(defaults, ", "))
	}
	writeUnusedSettings(out, place)
}

// writeUnusedSettings lists the settings of a place that the models do not use, each with its reason.
func writeUnusedSettings(out *strings.Builder, place Scope) {
	if rejected := place.Table().Rejected(); len(rejected) > 0 {
		out.WriteString("\nThese settings are not modelled, and any other value is an error:\n\n| setting | effect of another value |\n|---|---|\n")
		for _, u := range rejected {
			fmt.Fprintf(out, "| `%s=%s` | %s |\n", u.Name, u.Default, u.Effect)
		}
	}
	out.WriteString("\nThese settings are not modelled. A value other than the one in parentheses gives a warning before the result:\n\n" +
		"| settings | what they would change |\n|---|---|\n")
	writeGroups(out, place, UnmodelledGroups(), func(e CatalogEntry) string { return fmt.Sprintf("`%s` (%s)", e.Name, e.assumedInWords()) })
	out.WriteString("\nThese settings do not affect the results:\n\n| settings | reason |\n|---|---|\n")
	writeGroups(out, place, HarmlessGroups(), func(e CatalogEntry) string { return "`" + e.Name + "`" })
}

func writeGroups(out *strings.Builder, place Scope, groups []CatalogGroup, describe func(CatalogEntry) string) {
	for i := range groups {
		var settings []string
		for e := range groups[i].Entries(place) {
			settings = append(settings, describe(e))
		}
		if settings != nil {
			fmt.Fprintf(out, "| %s | %s. |\n", strings.Join(settings, ", "), groups[i].Reason)
		}
	}
}

// assumedInWords describes the values for which IsAssumed is true.
func (e CatalogEntry) assumedInWords() string {
	switch {
	case e.Name == "log.dir" || e.Name == "log.dirs":
		return "one directory"
	case e.Name == "group.coordinator.rebalance.protocols":
		return "includes classic and consumer"
	case e.Assumed == "":
		return "not set"
	}
	return strings.NewReplacer("+", " or more", "|", ", or ", MaxLong, "unlimited").Replace(e.Assumed)
}
