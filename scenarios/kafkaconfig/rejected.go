package kafkaconfig

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// recompressionEffectMessage describes the effect of setting compression.type on a broker or a topic.
const recompressionEffectMessage = "brokers recompress every batch, which costs CPU time and changes the stored size"

// Each Kafka setting is listed in exactly one of four tables:
//   - Settings that the models use have a SettingRule.
//   - Settings in HarmlessSettingGroups are ignored.
//   - Settings in UnmodelledSettingGroups cause a warning.
//   - Settings in RejectedSettings cause an error unless they have their default value.

// A RejectedSetting is a Kafka setting that the models support only at its Kafka 4.3 default. Any
// other value is an error.
type RejectedSetting struct {
	Name, Default      string
	EffectOfOtherValue string // what a non-default value would change in real Kafka
}

// RejectedSettings returns the rejected settings of the scope. Consumers have none.
func (s SettingScope) RejectedSettings() []RejectedSetting {
	switch s {
	case BrokerScope:
		return rejectedBrokerSettings
	case TopicScope:
		return rejectedTopicSettings
	case ProducerScope:
		return rejectedProducerSettings
	case ConsumerScope:
	}
	return nil
}

// affectsResults reports whether the given value of the setting would change the results.
func (r RejectedSetting) affectsResults(value string) bool {
	// Accept a broker limit at or above the default, which already exceeds what consumers request.
	if r.Name == "fetch.max.bytes" {
		limit, err := strconv.ParseInt(value, 10, 64)
		defaultValue, _ := strconv.ParseInt(r.Default, 10, 64)
		return err != nil || limit < defaultValue
	}
	return !strings.EqualFold(value, r.Default)
}

// workaround returns the setting with its default value, which the models assume.
func (r RejectedSetting) workaround() diag.Setting {
	return diag.Setting{Name: r.Name, Value: cmp.Or(r.Default, `""`)}
}

// An unmodelledValueError rejects a value of a setting whose other values are modelled.
type unmodelledValueError struct {
	reason     string
	workaround diag.Setting
}

func (e *unmodelledValueError) Error() string {
	return fmt.Sprintf("%s; write %s: %s to simulate without it", e.reason, e.workaround.Name, e.workaround.Value)
}

func unusedSettingProblem(scope SettingScope, s Setting, rules []SettingRule) diag.Problem {
	p := ProblemAtName(s, "%s", ExplainUnusedSetting(scope, s.Name, rules))
	for _, r := range scope.RejectedSettings() {
		if r.Name == s.Name {
			p.Workaround = r.workaround()
		}
	}
	return p
}

// invalidValueProblem returns the problem for a value that a rule rejected with err.
func invalidValueProblem(s Setting, err error) diag.Problem {
	p := ProblemAtValue(s, "%s: %v", s.Name, err)
	if unmodelled, ok := errors.AsType[*unmodelledValueError](err); ok {
		p.Workaround = unmodelled.workaround
	}
	return p
}

// rejectionMessage returns the error message for a rejected setting, or "" if the setting is not a
// rejected one.
func (s SettingScope) rejectionMessage(name string) string {
	for _, r := range s.RejectedSettings() {
		if r.Name == name {
			return fmt.Sprintf("%s is not modelled: %s; write %s: %s to simulate without it",
				name, r.EffectOfOtherValue, name, r.workaround().Value)
		}
	}
	return ""
}

// AffectsResults reports whether a setting that the models do not use must be reported as an error,
// because ignoring it could change the results. inFile is true if the setting comes from an
// imported file. Imported files often contain unrelated keys, so most unknown names in them are
// accepted. The exceptions are another client library's name for a Kafka setting, a setting of
// another scope, and a likely typo.
func (s SettingScope) AffectsResults(name, value string, inFile bool) bool {
	for _, r := range s.RejectedSettings() {
		if r.Name == name {
			return r.affectsResults(strings.TrimSpace(value))
		}
	}
	switch {
	case s.DefinesSetting(name) || s.hadSettingInKafka3(name) || IsPluginSetting(name) ||
		(s.isClient() && IsLibrdkafkaSetting(name)):
		return false
	case !inFile || ExplainAlias(s, name) != "":
		return true
	case s.isClient() && (ProducerScope.DefinesSetting(name) || ConsumerScope.DefinesSetting(name)),
		IsRemovedInKafka4(name):
		return false
	}
	return ScopeOfSetting(name) != 0 || diag.Suggest(name, strings.Fields(s.NamesAndRules().SettingNames)) != ""
}

// isQuotaSetting reports whether a name is a user or client quota of kafka-configs
// (QuotaConfig.java), or one of the broker-wide default quotas that existed before 3.0.
func isQuotaSetting(name string) bool {
	return slices.Contains(
		strings.Fields(`producer_byte_rate consumer_byte_rate request_percentage controller_mutation_rate
		quota.producer.default quota.consumer.default`), name,
	)
}
