package parse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A settingFilter determines which settings of a scope can affect the results.
type settingFilter struct {
	scope               kafkaconfig.Scope
	rules               []kafkaconfig.Rule
	modelledSettings    []string        // settings that the models use
	affectsResultsCache map[string]bool // keyed by name=value, for settings that are not modelled
}

func newSettingFilter(scope kafkaconfig.Scope) settingFilter {
	j := settingFilter{scope: scope, rules: scope.Table().Rules(), affectsResultsCache: make(map[string]bool)}
	for _, rule := range j.rules {
		j.modelledSettings = append(j.modelledSettings, rule.Name)
	}
	switch scope {
	case kafkaconfig.BrokerScope:
		j.modelledSettings = append(append(j.modelledSettings, "num.partitions", "default.replication.factor"), quorumSettingNames()...)
	case kafkaconfig.ConsumerScope:
		j.modelledSettings = append(j.modelledSettings, "enable.auto.commit", "group.protocol", "processing.guarantee")
	case kafkaconfig.TopicScope:
		j.modelledSettings = append(j.modelledSettings, "cleanup.policy")
	case kafkaconfig.ProducerScope:
	}
	return j
}

// affectsResults reports whether a setting can affect the results or is an error that must be
// reported. An imported file may also contain names that Kafka ignores: settings removed before
// 4.0, settings of the application's other clients, and names unlike any of Kafka's.
func (j settingFilter) affectsResults(name, value string, inFile bool) bool {
	if slices.Contains(j.modelledSettings, name) {
		return true
	}
	key := fmt.Sprint(name, "=", value, inFile)
	affects, cached := j.affectsResultsCache[key]
	if !cached {
		affects = j.scope.AffectsResults(name, value, inFile)
		j.affectsResultsCache[key] = affects
	}
	return affects
}

// validationError returns the error message for a setting from a file, or "" if the setting is
// valid.
func (j settingFilter) validationError(name, value string) string {
	rule, modelled := kafkaconfig.FindRule(j.rules, name)
	switch {
	case name == "partition.assignment.strategy": // checked separately, because its rule depends on the group's protocol
		if _, _, err := kafkaconfig.ParseAssignors(value); err != nil {
			return name + ": " + err.Error()
		}
	case modelled:
		if err := rule.Set(strings.TrimSpace(value)); err != nil {
			return name + ": " + err.Error()
		}
	case !slices.Contains(j.modelledSettings, name) && j.affectsResults(name, value, true):
		return kafkaconfig.ExplainUnusedSetting(j.scope, name, j.rules)
	}
	return ""
}
