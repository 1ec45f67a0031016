package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// recompress is what a compression.type of brokers does.
const recompress = "brokers compress every batch again, which costs them time and changes the size of what they store"

// Each setting of Kafka is in exactly one table: the rules of the modelled settings, harmlessGroups,
// unmodelledGroups (a warning before the result) or the unmodelled list of its place (an error).

// An unmodelled setting is an error unless it has its usual value: the default of 4.3 and of the model.
type unmodelled struct {
	name, usual string
	effect      string // what it does
}

// changes reports whether a value changes answers.
func (u unmodelled) changes(value string) bool {
	if u.name == "fetch.max.bytes" { // beyond what consumers ask for it limits nothing
		limit, err := strconv.ParseInt(value, 10, 64)
		usual, _ := strconv.ParseInt(u.usual, 10, 64)
		return err != nil || limit < usual
	}
	return !strings.EqualFold(value, u.usual)
}

// refusal says what a setting does that is not modelled; "" if it is none.
func (p settingPlace) refusal(name string) string {
	for _, u := range p.table().unmodelled() {
		if u.name == name {
			usual := u.usual
			if usual == "" {
				usual = `""`
			}
			return fmt.Sprintf("%s is not modelled: %s; write %s: %s to go on without", name, u.effect, name, usual)
		}
	}
	return ""
}

// A judge tells which settings of a place can change an answer.
type judge struct {
	place  settingPlace
	rules  []settingRule
	used   []string        // what the model uses
	judged map[string]bool // whether others have a bearing, by name=value
}

func newJudge(place settingPlace) judge {
	j := judge{place: place, rules: place.table().rules(), judged: make(map[string]bool)}
	for _, rule := range j.rules {
		j.used = append(j.used, rule.name)
	}
	switch place {
	case brokerPlace:
		j.used = append(append(j.used, "num.partitions", "default.replication.factor"), nodeSettings()...)
	case consumerPlace:
		j.used = append(j.used, "enable.auto.commit", "group.protocol", "processing.guarantee")
	case topicPlace:
		j.used = append(j.used, "cleanup.policy")
	case producerPlace:
	}
	return j
}

// hasBearing reports whether a setting can change an answer, or is a mistake that must be
// told. In a file of its own there may be more, which Kafka reads past as well: what releases
// before 4.0 had, what an application's other clients use, and names that are like none of
// Kafka's.
func (j judge) hasBearing(name, value string, inFile bool) bool {
	if slices.Contains(j.used, name) {
		return true
	}
	key := fmt.Sprint(name, "=", value, inFile)
	bearing, known := j.judged[key]
	if !known {
		bearing = j.place.hasBearing(name, value, inFile)
		j.judged[key] = bearing
	}
	return bearing
}

// mistake says what is wrong with a setting of a file; "" if nothing is.
func (j judge) mistake(name, value string) string {
	rule, modelled := ruleNamed(j.rules, name)
	switch {
	case name == "partition.assignment.strategy": // whose rule wants to know the group's protocol
		if _, _, err := parseAssignors(value); err != nil {
			return name + ": " + err.Error()
		}
	case modelled:
		if err := rule.set(strings.TrimSpace(value)); err != nil {
			return name + ": " + err.Error()
		}
	case !slices.Contains(j.used, name) && j.hasBearing(name, value, true):
		return unusedSetting(j.place, name, j.rules)
	}
	return ""
}

// hasBearing is the same for a setting that the model does not use.
func (p settingPlace) hasBearing(name, value string, inFile bool) bool {
	for _, u := range p.table().unmodelled() {
		if u.name == name {
			return u.changes(strings.TrimSpace(value))
		}
	}
	client := p == producerPlace || p == consumerPlace
	switch {
	case p.knows(name) || pluggedIn(name) || client && isLibrdkafkaSetting(name):
		return false
	case !inFile || inKafkasWords(p, name) != "":
		return true
	case client && (producerPlace.knows(name) || consumerPlace.knows(name)), formerly(name):
		return false
	}
	return placeOf(name) != 0 || nearOf(name, strings.Fields(p.table().names)) != ""
}

// formerly reports whether a broker or a topic had a setting before 4.0, which later ones
// read past (the upgrade notes of 4.0).
func formerly(name string) bool {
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
