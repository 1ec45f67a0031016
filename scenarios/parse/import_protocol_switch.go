package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// adaptToOverriddenProtocol adapts a group after an override has changed its rebalance protocol, so
// that one scenario can be compared across protocols. It drops the earlier settings that the new
// protocol rejects, each with a caveat.
func (r *parser) adaptToOverriddenProtocol(group *node) {
	config, selector := group.get("config"), group.get("protocol")
	if config == nil {
		return
	}
	setting := config.get("group.protocol")
	isConsumer := setting != nil && strings.EqualFold(setting.text, "consumer")
	protocol := textOrEmpty(selector)
	switch {
	case setting == nil || protocol == "share":
	case selector == nil || setting.isOverriddenAfter(selector) && isConsumer != (protocol == "consumer"):
		group.deleteKeys("protocol")
		selector, protocol = setting, strings.ToLower(setting.text)
	case selector.isOverriddenAfter(setting) && isConsumer != (protocol == "consumer"):
		config.deleteKeys("group.protocol")
	}
	config.entries = slices.DeleteFunc(config.entries, func(e mapEntry) bool {
		reason := whyProtocolRejects(protocol, e)
		if reason == "" || !selector.isOverriddenAfter(e.value) {
			return false
		}
		if e.pos.defaultOfFramework == "" {
			r.addCaveat(e.pos, "%s is ignored, because %s", e.key, reason)
		}
		return true
	})
}

// whyProtocolRejects returns the reason why a setting is invalid with a value of the protocol key or of
// group.protocol, or "" if it is valid. separateShareSettings handles share groups.
func whyProtocolRejects(protocol string, e mapEntry) string {
	isClassic := protocol == "eager" || protocol == "cooperative" || protocol == "classic"
	switch {
	case protocol == "consumer" && kafkaconfig.IsBrokerControlledSetting(e.key):
		return "the broker controls it in the consumer protocol"
	case isClassic && e.key == "group.remote.assignor" && e.value.text != "":
		return "it applies only to the consumer protocol"
	case isClassic && protocol != "classic" && e.key == "partition.assignment.strategy":
		if _, isEager, err := kafkaconfig.ParseAssignors(e.value.text); err == nil && isEager != (protocol == "eager") {
			return "it does not select " + protocol + " rebalancing"
		}
	}
	return ""
}
