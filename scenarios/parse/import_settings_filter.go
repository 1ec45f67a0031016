package parse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A judge tells which settings of a place can change an answer.
type judge struct {
	place  kafkaconfig.Scope
	rules  []kafkaconfig.Rule
	used   []string        // what the model uses
	judged map[string]bool // whether others have a bearing, by name=value
}

func newJudge(place kafkaconfig.Scope) judge {
	j := judge{place: place, rules: place.Table().Rules(), judged: make(map[string]bool)}
	for _, rule := range j.rules {
		j.used = append(j.used, rule.Name)
	}
	switch place {
	case kafkaconfig.BrokerScope:
		j.used = append(append(j.used, "num.partitions", "default.replication.factor"), nodeSettings()...)
	case kafkaconfig.ConsumerScope:
		j.used = append(j.used, "enable.auto.commit", "group.protocol", "processing.guarantee")
	case kafkaconfig.TopicScope:
		j.used = append(j.used, "cleanup.policy")
	case kafkaconfig.ProducerScope:
	}
	return j
}

// AffectsResults reports whether a setting can change an answer, or is a mistake that must be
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
		bearing = j.place.AffectsResults(name, value, inFile)
		j.judged[key] = bearing
	}
	return bearing
}

// mistake says what is wrong with a setting of a file; "" if nothing is.
func (j judge) mistake(name, value string) string {
	rule, modelled := kafkaconfig.FindRule(j.rules, name)
	switch {
	case name == "partition.assignment.strategy": // whose rule wants to know the group's protocol
		if _, _, err := kafkaconfig.ParseAssignors(value); err != nil {
			return name + ": " + err.Error()
		}
	case modelled:
		if err := rule.Set(strings.TrimSpace(value)); err != nil {
			return name + ": " + err.Error()
		}
	case !slices.Contains(j.used, name) && j.hasBearing(name, value, true):
		return kafkaconfig.UnusedReason(j.place, name, j.rules)
	}
	return ""
}
