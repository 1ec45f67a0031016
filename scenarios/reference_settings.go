package scenarios

import (
	"fmt"
	"strings"
)

// writeUnusedSettings lists the settings of a place that the models do not use, each with its reason.
func writeUnusedSettings(out *strings.Builder, place settingPlace) {
	if rejected := place.table().unmodelled(); len(rejected) > 0 {
		out.WriteString("\nThese settings are not modelled, and any other value is an error:\n\n| setting | effect of another value |\n|---|---|\n")
		for _, u := range rejected {
			fmt.Fprintf(out, "| `%s=%s` | %s |\n", u.name, u.usual, u.effect)
		}
	}
	out.WriteString("\nThese settings are not modelled. A value other than the one in parentheses gives a warning before the result:\n\n" +
		"| settings | what they would change |\n|---|---|\n")
	writeGroups(out, place, unmodelledGroups(), func(e catalogEntry) string { return fmt.Sprintf("`%s` (%s)", e.name, e.assumedInWords()) })
	out.WriteString("\nThese settings do not affect the results:\n\n| settings | reason |\n|---|---|\n")
	writeGroups(out, place, harmlessGroups(), func(e catalogEntry) string { return "`" + e.name + "`" })
}

func writeGroups(out *strings.Builder, place settingPlace, groups []settingGroup, describe func(catalogEntry) string) {
	for i := range groups {
		var settings []string
		for e := range groups[i].entries(place) {
			settings = append(settings, describe(e))
		}
		if settings != nil {
			fmt.Fprintf(out, "| %s | %s. |\n", strings.Join(settings, ", "), groups[i].reason)
		}
	}
}

// assumedInWords describes the values for which isAssumed is true.
func (e catalogEntry) assumedInWords() string {
	switch {
	case e.name == "log.dir" || e.name == "log.dirs":
		return "one directory"
	case e.name == "group.coordinator.rebalance.protocols":
		return "includes classic and consumer"
	case e.assumed == "":
		return "not set"
	}
	return strings.NewReplacer("+", " or more", "|", ", or ", endless, "unlimited").Replace(e.assumed)
}
