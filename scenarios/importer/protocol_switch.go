package importer

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// adaptToOverriddenProtocol adapts a group after an override has changed its rebalance protocol, so
// that one scenario can be compared across protocols. It drops the earlier settings that the new
// protocol rejects, each with a caveat.
func (r *Importer) adaptToOverriddenProtocol(group *node) {
	config := group.Use("config")
	selector := group.Use("protocol")
	if config == nil {
		return
	}
	setting := config.Use("group.protocol")
	isConsumer := setting != nil && strings.EqualFold(setting.Text, "consumer")
	protocol := selector.TrimmedText()
	switch {
	case setting == nil || protocol == "share":
	case selector == nil || (scenariotree.IsOverriddenAfter(setting, selector) && isConsumer != (protocol == "consumer")):
		group.Delete("protocol")
		selector = setting
		protocol = strings.ToLower(setting.Text)
	case scenariotree.IsOverriddenAfter(selector, setting) && isConsumer != (protocol == "consumer"):
		config.Delete("group.protocol")
	}
	config.Entries = slices.DeleteFunc(config.Entries, func(e mapEntry) bool {
		reason := whyProtocolRejects(protocol, e)
		if reason == "" || !scenariotree.IsOverriddenAfter(selector, e.Value) {
			return false
		}
		if e.DefaultOfFramework == "" {
			r.AddCaveat(e.Position, "%s is ignored, because %s", e.Key, reason)
		}
		return true
	})
}

// whyProtocolRejects returns the reason why a setting is invalid with a value of the protocol key or of
// group.protocol, or "" if it is valid. separateShareSettings handles share groups.
func whyProtocolRejects(protocol string, e mapEntry) string {
	isClassic := protocol == "eager" || protocol == "cooperative" || protocol == "classic"
	switch {
	case protocol == "consumer" && kafkaconfig.IsBrokerControlledSetting(e.Key):
		return "the broker controls it in the consumer protocol"
	case isClassic && e.Key == "group.remote.assignor" && e.Value.Text != "":
		return "it applies only to the consumer protocol"
	case isClassic && protocol != "classic" && e.Key == "partition.assignment.strategy":
		if _, isEager, err := kafkaconfig.ParseAssignors(e.Value.Text); err == nil && isEager != (protocol == "eager") {
			return "it does not select " + protocol + " rebalancing"
		}
	}
	return ""
}
