package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A settingFilter determines which settings of a scope can affect the results.
type settingFilter struct {
	scope   kafkaconfig.SettingScope
	catalog *kafkaconfig.ClientCatalog // nil if the settings have Kafka's names
	library kafkaconfig.ClientLibrary  // 0 for a cluster or topic
	// fileNames is the library with its own names for which an imported file is written, or nil. It differs
	// from catalog if the scenario names another client than the application uses.
	fileNames           *kafkaconfig.ClientCatalog
	isKafka3            bool // whether the settings are those of brokers that run Kafka 3.x
	rules               []kafkaconfig.SettingRule
	modelledSettings    []string        // names of the Kafka settings that the simulation uses
	affectsResultsCache map[string]bool // results of affectsResults for unmodelled settings, keyed by name and value
}

func newSettingFilter(scope kafkaconfig.SettingScope) settingFilter {
	f := settingFilter{scope: scope, rules: scope.NamesAndRules().Rules(), affectsResultsCache: make(map[string]bool)}
	f.modelledSettings = kafkaconfig.RuleNames(f.rules)
	switch scope {
	case kafkaconfig.BrokerScope:
		f.modelledSettings = append(append(f.modelledSettings, "num.partitions", "default.replication.factor"),
			quorumSettingNames...)
	case kafkaconfig.ConsumerScope:
		f.modelledSettings = append(f.modelledSettings, "enable.auto.commit", "group.protocol", "processing.guarantee")
	case kafkaconfig.TopicScope, kafkaconfig.ProducerScope:
	}
	return f
}

// ModelledSettings returns the names of the Kafka settings of a scope that the simulation uses.
func ModelledSettings(scope kafkaconfig.SettingScope) []string {
	return newSettingFilter(scope).modelledSettings
}

// affectsResults reports whether a setting can affect the results or is an error that must be
// reported. If inFile is true, the setting comes from an imported file, which may also contain
// names that Kafka ignores. Examples are settings removed before Kafka 4.0, settings of the
// application's other clients, and names unrelated to Kafka.
func (f settingFilter) affectsResults(name, value string, inFile bool) bool {
	if slices.Contains(f.modelledSettings, name) {
		return true
	}
	if f.catalog != nil { // reportUnusedLibrarySetting handles all other settings.
		return false
	}
	key := fmt.Sprint(name, "=", value, inFile)
	affects, cached := f.affectsResultsCache[key]
	if !cached {
		affects = f.scope.AffectsResults(name, value, inFile)
		f.affectsResultsCache[key] = affects
	}
	return affects
}

// validationError returns the error message for a setting from a file, or "" if the setting is
// valid.
func (f settingFilter) validationError(name, value string) string {
	rule, modelled := kafkaconfig.FindRule(f.rules, name)
	switch {
	case name == "partition.assignment.strategy":
		// Parse the assignors directly, because this setting's rule depends on the group protocol.
		if _, _, err := kafkaconfig.ParseAssignors(value); err != nil {
			return name + ": " + err.Error()
		}
	case modelled:
		if err := rule.Set(strings.TrimSpace(value)); err != nil {
			return name + ": " + err.Error()
		}
	case !slices.Contains(f.modelledSettings, name) && f.affectsResults(name, value, true):
		return kafkaconfig.ExplainUnusedSetting(f.scope, name, f.rules)
	}
	return ""
}
