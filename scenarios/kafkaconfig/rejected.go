package kafkaconfig

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// recompress is what a compression.type of brokers does.
const recompress = "brokers compress every batch again, which costs them time and changes the size of what they store"

// Each setting of Kafka is in exactly one table: the rules of the modelled settings, HarmlessGroups,
// UnmodelledGroups (a warning before the result) or the unmodelled list of its place (an error).

// A RejectedSetting setting is an error unless it has its usual value: the default of 4.3 and of the model.
type RejectedSetting struct {
	Name, Default string
	Effect        string // what it does
}

// changes reports whether a value changes answers.
func (u RejectedSetting) changes(value string) bool {
	if u.Name == "fetch.max.bytes" { // beyond what consumers ask for it limits nothing
		limit, err := strconv.ParseInt(value, 10, 64)
		usual, _ := strconv.ParseInt(u.Default, 10, 64)
		return err != nil || limit < usual
	}
	return !strings.EqualFold(value, u.Default)
}

// refusal says what a setting does that is not modelled; "" if it is none.
func (p Scope) refusal(name string) string {
	for _, u := range p.Table().Rejected() {
		if u.Name == name {
			usual := u.Default
			if usual == "" {
				usual = `""`
			}
			return fmt.Sprintf("%s is not modelled: %s; write %s: %s to go on without", name, u.Effect, name, usual)
		}
	}
	return ""
}

// AffectsResults is the same for a setting that the model does not use.
func (p Scope) AffectsResults(name, value string, inFile bool) bool {
	for _, u := range p.Table().Rejected() {
		if u.Name == name {
			return u.changes(strings.TrimSpace(value))
		}
	}
	client := p == ProducerScope || p == ConsumerScope
	switch {
	case p.Defines(name) || IsPluginSetting(name) || client && IsLibrdkafkaSetting(name):
		return false
	case !inFile || CanonicalName(p, name) != "":
		return true
	case client && (ProducerScope.Defines(name) || ConsumerScope.Defines(name)), IsRemoved(name):
		return false
	}
	return ScopeOf(name) != 0 || diag.Suggest(name, strings.Fields(p.Table().Names)) != ""
}

// IsRemoved reports whether a broker or a topic had a setting before 4.0, which later ones
// read past (the upgrade notes of 4.0).
func IsRemoved(name string) bool {
	return strings.HasPrefix(name, "zookeeper.") || strings.HasPrefix(name, "password.encoder.") || slices.Contains(strings.Fields(`
		broker.id.generation.enable control.plane.listener.name controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms
		delegation.token.master.key inter.broker.protocol.version leader.imbalance.per.broker.percentage log.message.downconversion.enable
		log.message.format.version log.message.timestamp.difference.max.ms message.downconversion.enable message.format.version
		message.timestamp.difference.max.ms offsets.commit.required.acks reserved.broker.max.id`), name)
}

// isQuota reports whether a name is one of those that kafka-configs gives users and clients
// (QuotaConfig.java), or what brokers had for all clients before 3.0.
func isQuota(name string) bool {
	return slices.Contains(strings.Fields(`producer_byte_rate consumer_byte_rate request_percentage controller_mutation_rate
		quota.producer.default quota.consumer.default`), name)
}
