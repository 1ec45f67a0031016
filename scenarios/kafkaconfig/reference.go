package kafkaconfig

import (
	"fmt"
	"strings"
)

// WriteSettingsReference writes the Markdown reference of a scope's settings. Where clients differ, it
// shows the defaults of the Java client.
func WriteSettingsReference(out *strings.Builder, scope SettingScope) {
	out.WriteString("| Setting | Default | Description |\n|---|---|---|\n")
	var defaults []string
	for _, rule := range scope.NamesAndRules().Rules() {
		value := "`" + rule.Default + "`"
		switch rule.Default {
		case "":
			value = ""
		case JavaLongMaxText:
			value = "never"
		}
		if rule.Description == "" {
			defaults = append(defaults, "`"+rule.Name+"`")
			continue
		}
		fmt.Fprintf(out, "| `%s` | %s | %s |\n", rule.Name, value, rule.Description)
	}
	if scope == ConsumerScope { // The parser translates these settings to scenario keys, so they have no rule.
		out.WriteString("| `group.protocol` | `classic` | `consumer` selects the KIP-848 rebalance protocol, " +
			"like `protocol: consumer`; `classic` selects eager or cooperative rebalancing |\n" +
			"| `enable.auto.commit` | `true` | `false` means that the application commits after each poll, " +
			"like `commit: after_each_poll` |\n")
	}
	if defaults != nil {
		fmt.Fprintf(out, "\nThese settings set the defaults for all topics: %s.\n", strings.Join(defaults, ", "))
	}
	writeUnusedSettings(out, scope)
}

// writeUnusedSettings lists the settings of a scope that the models do not use, each with its
// reason.
func writeUnusedSettings(out *strings.Builder, scope SettingScope) {
	if rejected := scope.RejectedSettings(); len(rejected) > 0 {
		out.WriteString("\nThese settings are not modelled, and any other value is an error:\n\n" +
			"| Setting | Effect of another value |\n|---|---|\n")
		for _, u := range rejected {
			fmt.Fprintf(out, "| `%s=%s` | %s |\n", u.Name, u.Default, u.EffectOfOtherValue)
		}
	}
	out.WriteString("\nThese settings are not modelled. A value other than the one in parentheses causes a warning " +
		"before the result:\n\n| " +
		"Settings | Effect in Kafka |\n|---|---|\n")
	writeSettingGroupRows(out, scope, UnmodelledSettingGroups, UnusedSetting.formatWithAssumedValues)
	out.WriteString("\nThese settings do not affect the results:\n\n| Settings | Reason |\n|---|---|\n")
	writeSettingGroupRows(out, scope, HarmlessSettingGroups, func(e UnusedSetting) string {
		return "`" + e.Name + "`"
	})
}

func writeSettingGroupRows(
	out *strings.Builder,
	scope SettingScope,
	groups []UnusedSettingGroup,
	describe func(UnusedSetting) string,
) {
	for i := range groups {
		var settings []string
		for e := range groups[i].SettingsForScope(scope) {
			if text := describe(e); text != "" {
				settings = append(settings, text)
			}
		}
		if settings != nil {
			fmt.Fprintf(out, "| %s | %s. |\n", strings.Join(settings, ", "), groups[i].Explanation)
		}
	}
}

// describeAssumedValues describes, for the settings reference, the values of the setting that match
// the simulated behaviour.
func (e UnusedSetting) describeAssumedValues() string {
	switch {
	case e.Name == "log.dir" || e.Name == "log.dirs":
		return "one directory"
	case e.Name == "group.coordinator.rebalance.protocols":
		return "includes classic and consumer"
	case e.AssumedValues == "":
		return "not set"
	}
	return strings.NewReplacer("+", " or more", "|", ", or ", JavaLongMaxText, "unlimited").Replace(e.AssumedValues)
}

func (e UnusedSetting) formatWithAssumedValues() string {
	return fmt.Sprintf("`%s` (%s)", e.Name, e.describeAssumedValues())
}
