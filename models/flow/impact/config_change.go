package impact

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// UncleanElectionSetting is the name of the topic setting that allows unclean leader elections.
const UncleanElectionSetting = "unclean.leader.election.enable"

// DependsOnTopicSetting reports whether a change of the named topic setting can alter the outcome
// of an incident. The flow model applies the other settings, such as retention, itself.
func DependsOnTopicSetting(name string) bool {
	return slices.Contains([]string{"min.insync.replicas", UncleanElectionSetting, "flush.messages", "flush.ms"}, name)
}

// configChangeSettleTime is how long a simulation runs at least after a config change. It covers
// an election and the clients' discovery of the new leader (leaderDiscoveryTime).
const configChangeSettleTime = 3 * waitGranularity

// faultsWithConfigChanges returns the incident's faults followed by its config changes. The batch
// model never reverts a change, so its duration only keeps the simulation from ending too early.
func (x *Incident) faultsWithConfigChanges() []scenario.Fault {
	changes := slices.Clone(x.ConfigChanges)
	for i := range changes {
		changes[i].Duration = configChangeSettleTime
	}
	slices.SortStableFunc(changes, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	return slices.Concat(x.Faults, changes)
}

// ApplyTopicSettings changes the settings of a topic. The parser has validated the values, so only a
// setting that no model uses can fail.
func ApplyTopicSettings(config *scenario.TopicConfig, settings []scenario.ConfigChangeValue) {
	for _, s := range settings {
		_ = kafkaconfig.ApplyTopicSetting(config, s.Name, s.Value)
	}
}

// highestMinISR returns the highest min.insync.replicas that a topic has during the incident.
func (x *Incident) highestMinISR(config scenario.TopicConfig) int {
	ApplyTopicSettings(&config, x.EarlierConfigChanges)
	highest := config.MinInsyncReplicas
	for i := range x.ConfigChanges {
		ApplyTopicSettings(&config, x.ConfigChanges[i].Change)
		highest = max(highest, config.MinInsyncReplicas)
	}
	return highest
}

// promptUncleanElectionInterval is the controller's interval between unclean elections in an
// incident during which they are enabled. The caller has already added the wait for that task.
const promptUncleanElectionInterval = 100 * time.Millisecond

// applyConfigChanges gives a reduced scenario the topic settings at the start of its incident, and
// makes its controller act promptly on later changes.
func (k *sampleKey) applyConfigChanges(spec *scenario.Spec) {
	ApplyTopicSettings(&spec.Topics[0].Config, k.earlierConfigChanges)
	if slices.ContainsFunc(k.faults, func(f scenario.Fault) bool {
		return len(f.Change) > 0 && f.Change[0].Name == UncleanElectionSetting
	}) {
		spec.Clusters[0].Config.UncleanElectionInterval = promptUncleanElectionInterval
	}
}
