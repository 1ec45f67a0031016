package kafkaconfig

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// ValidateBrokerSetting returns an error if a cluster's config may not contain the given broker
// setting and value. It does not check constraints between settings.
func ValidateBrokerSetting(name, value string) error {
	return applySetting(BrokerScope, BrokerScope.NamesAndRules().Rules(), name, value)
}

// ValidateTopicSetting returns an error if a topic's config may not contain the given setting and
// value.
func ValidateTopicSetting(name, value string) error {
	return applySetting(TopicScope, TopicScope.NamesAndRules().Rules(), name, value)
}

func applySetting(scope SettingScope, rules []SettingRule, name, value string) error {
	rule, ok := FindRule(rules, name)
	if !ok {
		return fmt.Errorf("scenarios: %s", ExplainUnusedSetting(scope, name, rules))
	}
	if err := rule.Set(strings.TrimSpace(value)); err != nil {
		return fmt.Errorf("scenarios: %s: %w", name, err)
	}
	return nil
}

// LookupClientSetting reports whether Kafka's producer or consumer has a setting with the given
// name. If not, it also returns the closest name, or "" if none is close.
func LookupClientSetting(name string) (known bool, suggestion string) {
	all := strings.Fields(ProducerSettingNames + ConsumerSettingNames)
	if slices.Contains(all, name) {
		return true, ""
	}
	return false, diag.Suggest(name, all)
}
