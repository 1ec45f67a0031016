// Package failure defines the standard failures, such as a broker crash or a zone outage, as entries
// of a scenario's faults list. `check --faults standard`, audit, plan and init all use these
// definitions, each with its own start times and durations.
package failure

import (
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Targets that do not depend on the names in a scenario.
const (
	RandomBroker = "random"
	EachBroker   = "each"
)

// Leader returns the target that selects the leader of a topic's first partition.
func Leader(topic string) string { return "leader of " + topic + "-0" }

// Follower returns the target that selects a follower of a topic's first partition.
func Follower(topic string) string { return "follower of " + topic + "-0" }

// Rack returns the target that selects the servers in a rack.
func Rack(name string) string { return "rack " + name }

// BrokerCrash kills the broker processes that target selects.
func BrokerCrash(target string, p Period) Fault { return New(scenario.BrokerCrash, target, p) }

// LeaderCrash kills the leader of a topic's first partition.
func LeaderCrash(topic string, p Period) Fault { return BrokerCrash(Leader(topic), p) }

// LeaderPause freezes the leader of a topic's first partition.
func LeaderPause(topic string, p Period) Fault { return New(scenario.BrokerPause, Leader(topic), p) }

// LeaderIsolation separates the leader of a topic's first partition from the servers that the
// targets in others select, but not from its clients. They may include the leader itself.
func LeaderIsolation(topic string, others []string, p Period) Fault {
	sides := "[[" + writer.Value(Leader(topic)) + "], " + writer.FlowList(others, writer.Value) + "]"
	return Fault{period: p, kind: scenario.NetworkPartition, selection: "between: " + sides}
}

// TwoReplicasDown applies a kind of fault to two replicas of a topic's first partition at once.
// The follower comes first. Otherwise the flow model would immediately promote it, and the target
// "follower of" would no longer match it.
func TwoReplicasDown(kind scenario.FaultKind, topic string, p Period) []Fault {
	return []Fault{New(kind, Follower(topic), p), New(kind, Leader(topic), p)}
}

// ZoneOutage takes down all machines in a rack.
func ZoneOutage(rack string, p Period) Fault { return New(scenario.RackLoss, Rack(rack), p) }

// RollingRestart restarts the brokers that target selects, one at a time. Each is down for the
// duration of p, and pause is the wait between its return and the next stop.
func RollingRestart(target string, p Period, pause Time) Fault {
	f := New(scenario.RollingRestart, target, p)
	f.pause = pause
	return f
}

// ConsumerCrash kills the first consumer of a group.
func ConsumerCrash(group string, p Period) Fault {
	return Fault{period: p, kind: scenario.ConsumerCrash, selection: "target: " + strconv.Quote("member 1 of "+group)}
}

// GroupOutage kills all consumers of a group.
func GroupOutage(group string, p Period) Fault {
	return New(scenario.ConsumerCrash, "members of "+group, p)
}
