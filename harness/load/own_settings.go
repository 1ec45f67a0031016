package load

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// writtenSettings returns the settings to pass to a library with its own setting names. It leaves
// out the defaults that the parser added, so that a measurement also checks kafkasim's defaults
// against the library's. Values are normalized, because the client programs parse them strictly.
func writtenSettings(
	library scenario.Client,
	scope kafkaconfig.SettingScope,
	given []scenario.Setting,
) (written []scenario.Setting) {
	rules := library.Rules(scope)
	quotas := []string{"producer_byte_rate", "consumer_byte_rate", "request_percentage"} // They are set on the brokers.
	for _, s := range given {
		if s.DefaultSource != "" || slices.Contains(quotas, s.Name) {
			continue
		}
		i := slices.IndexFunc(rules, func(r kafkaconfig.SettingRule) bool { return r.Name == s.Name })
		if i >= 0 && rules[i].Get != nil && rules[i].Set(strings.TrimSpace(s.Value)) == nil {
			s.Value = rules[i].Get()
		}
		written = append(written, s)
	}
	return written
}

// toOwnSettings converts a client's properties to the library's names and syntax. The bootstrap
// servers, client.id and group.id keep Kafka's names. The commit mode and the assignor are left out,
// because the plan has fields for them.
func toOwnSettings(
	library scenario.Client,
	scope kafkaconfig.SettingScope,
	properties map[string]string,
) map[string]string {
	own := map[string]string{}
	for name, value := range properties {
		if name != telemetryKey && name != autoCommitKey && name != assignmentStrategyKey {
			name, value = library.ToOwnSetting(scope, name, value)
			own[name] = value
		}
	}
	return own
}

// chosenAssignor returns the protocol name of a group's assignor, or "" if the scenario leaves the
// choice to the library.
func chosenAssignor(g *scenario.Group) string {
	if g.Protocol == scenario.Cooperative {
		return "cooperative-sticky"
	}
	if s, found := kafkaconfig.FindSetting(g.Settings, assignmentStrategyKey); !found || s.DefaultSource != "" {
		return ""
	}
	return [...]string{
		scenario.RangeAssignor: "range", scenario.StickyAssignor: "sticky", scenario.RoundRobinAssignor: "roundrobin",
	}[g.Config.Assignor]
}
