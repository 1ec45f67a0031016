package incidents

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// applyTopicHistory adjusts the request for an incident's samples to the topic as it is during the
// incident: its partition count, its earlier config changes, and those that occur before the
// brokers are back in sync.
func (st *Stage) applyTopicHistory(request *impact.Incident, x *incident) {
	if st.Cluster.Topics() == nil {
		return
	}
	topic := request.TopicIndex
	start := x.brokerFaults[0].At
	end := sim.Time(0)
	growth := float64(st.Spec.Topics[topic].Partitions) / float64(st.TopicAt(topic, start).Partitions)
	request.RatePerPartition = request.RatePerPartition * unit.Rate(growth)
	request.AffectedLeaderFraction = request.AffectedLeaderFraction * growth
	for i := range x.brokerFaults {
		end = max(end, x.brokerFaults[i].InSyncAt().Add(faults.MinRejoinTime))
	}
	_, last := st.LoadAndRunEnd()
	for _, change := range st.Cluster.Topics().ChangesOf(scenario.ConfigChange, topic) {
		for _, setting := range change.Fault.Change {
			at := change.From
			if !impact.DependsOnTopicSetting(setting.Name) {
				continue
			}
			if setting.Name == impact.UncleanElectionSetting && at > start &&
				change.Spec.Topics[topic].Config.UncleanElection {
				at = st.nextUncleanElectionChance(x, topic, at)
			}
			switch {
			case at <= start:
				request.EarlierConfigChanges = append(request.EarlierConfigChanges, setting)
			case at < min(end, last) && st.keepsUncleanElectionSetting(topic, setting.Name, change.From, at):
				request.ConfigChanges = append(request.ConfigChanges, scenario.Fault{
					Kind: scenario.ConfigChange, At: at.Sub(start), Change: []scenario.ConfigChangeValue{setting},
				})
			}
		}
	}
}

// keepsUncleanElectionSetting reports false if the named setting is unclean.leader.election.enable
// and a later change reverts it between two times.
func (st *Stage) keepsUncleanElectionSetting(topic int, name string, from, to sim.Time) bool {
	return name != impact.UncleanElectionSetting ||
		st.TopicAt(topic, from).Config.UncleanElection == st.TopicAt(topic, to).Config.UncleanElection
}

// nextUncleanElectionChance returns when a controller first acts on unclean elections that were
// enabled at the given time. It does so when one of the brokers fails or returns, or in its
// periodic task (controller.SetTopicConfig), whose phase is random.
func (st *Stage) nextUncleanElectionChance(x *incident, topic int, enabledAt sim.Time) sim.Time {
	clusterIndex := st.Spec.Topics[topic].Cluster
	interval := max(st.Spec.Clusters[clusterIndex].Config.UncleanElectionInterval, 1)
	random := rng.New(st.Seed, fmt.Sprint("cluster/", clusterIndex+1), "unclean elections")
	next := faults.NextPeriodicTime(enabledAt, interval, random)
	for i := range x.brokerFaults {
		for _, at := range []sim.Time{x.brokerFaults[i].At, x.brokerFaults[i].InSyncAt()} {
			if at >= enabledAt {
				next = min(next, at)
			}
		}
	}
	return next
}
