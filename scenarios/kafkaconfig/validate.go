package kafkaconfig

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// TakesBrokerSetting is nil if a cluster's config may have a broker setting with
// this value, and otherwise says why not. What settings have to do with each other is
// not looked at.
func TakesBrokerSetting(name, value string) error {
	return takes(BrokerScope, BrokerScope.Table().Rules(), name, value)
}

// TakesTopicSetting is the same for a topic's config.
func TakesTopicSetting(name, value string) error {
	return takes(TopicScope, TopicScope.Table().Rules(), name, value)
}

func takes(place Scope, rules []Rule, name, value string) error {
	rule, ok := FindRule(rules, name)
	if !ok {
		return fmt.Errorf("scenarios: %s", UnusedReason(place, name, rules))
	}
	if err := rule.Set(strings.TrimSpace(value)); err != nil {
		return fmt.Errorf("scenarios: %s: %w", name, err)
	}
	return nil
}

// ClientSetting reports whether Kafka's clients have a setting of this name, and else which one is near; "" for none.
func ClientSetting(name string) (known bool, near string) {
	all := strings.Fields(ProducerSettingNames + ConsumerSettingNames)
	if slices.Contains(all, name) {
		return true, ""
	}
	return false, diag.Suggest(name, all)
}
