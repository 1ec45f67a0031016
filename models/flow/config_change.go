package flow

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// applyTopicHistory adjusts the request for an incident's samples to the topic as it is during the
// incident: its partition count, its earlier config changes, and those that occur before the
// brokers are back in sync.
func (sm *simulation) applyTopicHistory(request *impact.Incident, x *incident) {
	if sm.cluster.Topics() == nil {
		return
	}
	topic, start, end := request.TopicIndex, x.brokerFaults[0].at, sim.Time(0)
	growth := float64(sm.spec.Topics[topic].Partitions) / float64(sm.topicAt(topic, start).Partitions)
	request.RatePerPartition, request.AffectedLeaderFraction = request.RatePerPartition*unit.Rate(growth), request.AffectedLeaderFraction*growth
	for i := range x.brokerFaults {
		end = max(end, x.brokerFaults[i].inSyncAt().Add(minRejoinTime))
	}
	_, last := sm.loadAndRunEnd()
	for _, change := range sm.cluster.Topics().ChangesOf(scenario.ConfigChange, topic) {
		for _, setting := range change.Fault.Change {
			at := change.From
			if !impact.DependsOnTopicSetting(setting.Name) {
				continue
			}
			if setting.Name == impact.UncleanElectionSetting && at > start && change.Spec.Topics[topic].Config.UncleanElection {
				at = sm.nextUncleanElectionChance(x, topic, at)
			}
			switch {
			case at <= start:
				request.EarlierConfigChanges = append(request.EarlierConfigChanges, setting)
			case at < min(end, last) && sm.keepsUncleanElectionSetting(topic, setting.Name, change.From, at):
				request.ConfigChanges = append(request.ConfigChanges, scenario.Fault{Kind: scenario.ConfigChange, At: at.Sub(start), Change: []scenario.ConfigChangeValue{setting}})
			}
		}
	}
}

// keepsUncleanElectionSetting reports false if the named setting is unclean.leader.election.enable
// and a later change reverts it between two times.
func (sm *simulation) keepsUncleanElectionSetting(topic int, name string, from, to sim.Time) bool {
	return name != impact.UncleanElectionSetting || sm.topicAt(topic, from).Config.UncleanElection == sm.topicAt(topic, to).Config.UncleanElection
}

// nextUncleanElectionChance returns when a controller first acts on unclean elections that were
// enabled at the given time. It does so when one of the brokers fails or returns, or in its
// periodic task (controller.SetTopicConfig), whose phase is random.
func (sm *simulation) nextUncleanElectionChance(x *incident, topic int, enabledAt sim.Time) sim.Time {
	clusterIndex := sm.spec.Topics[topic].Cluster
	interval := max(sm.spec.Clusters[clusterIndex].Config.UncleanElectionInterval, 1)
	next := nextPeriodicTime(enabledAt, interval, rng.New(sm.seed, fmt.Sprint("cluster/", clusterIndex+1), "unclean elections"))
	for i := range x.brokerFaults {
		for _, at := range []sim.Time{x.brokerFaults[i].at, x.brokerFaults[i].inSyncAt()} {
			if at >= enabledAt {
				next = min(next, at)
			}
		}
	}
	return next
}

// limitByEarlierRetention limits the size of a partition's log, in bytes, to its size at each
// earlier config change plus the bytes written since. Raising a retention limit does not bring
// deleted segments back. rate is in bytes per second.
func (sm *simulation) limitByEarlierRetention(bytes float64, topic int, rate float64, at sim.Time, excess float64) float64 {
	if sm.cluster.Topics() == nil {
		return bytes
	}
	periods := sm.cluster.Topics().Periods()
	for i := 1; i < len(periods) && periods[i].From <= at; i++ {
		if x := &periods[i]; x.Fault.Kind == scenario.ConfigChange && x.Fault.Topic == topic {
			bytes = min(bytes, periods[i-1].Spec.RetainedBytes(topic, rate, x.From.Sub(0), excess)+float64(rate*at.Sub(x.From).Seconds()))
		}
	}
	return bytes
}

// scheduleRetentionChanges makes a group's retention trackers follow the config changes of their
// topics.
func (sm *simulation) scheduleRetentionChanges(g *consumerGroup) {
	for k, t := range g.spec.Topics {
		tracker := &g.retentionByTopic[k]
		tracker.config = &sm.topicAt(t, -1).Config
		for _, x := range sm.cluster.Topics().ChangesOf(scenario.ConfigChange, t) {
			g.scheduleAction(x.From, func() {
				g.catchUpOnRetention(k)
				tracker.earlierConfigs, tracker.config = append(tracker.earlierConfigs, earlierConfig{tracker.config, g.now}), &x.Spec.Topics[t].Config
			})
		}
	}
}

// An earlierConfig holds the settings that a topic had until a config change.
type earlierConfig struct {
	config *scenario.TopicConfig
	until  sim.Time
}

// segmentEnd returns when a segment that begins at start rolls, or now for the active segment. New
// segment limits apply to the active segment, but do not split the segments before it.
func (g *consumerGroup) segmentEnd(topic int, start, now sim.Time) sim.Time {
	tracker, earliest := &g.retentionByTopic[topic], start
	first := slices.IndexFunc(tracker.earlierConfigs, func(c earlierConfig) bool { return c.until > start })
	for i := first; i >= 0 && i < len(tracker.earlierConfigs); i++ {
		c := &tracker.earlierConfigs[i]
		if end := g.segmentRollTime(topic, c.config, start, now); end < c.until || c.until >= now {
			return max(end, earliest)
		}
		earliest = c.until
	}
	return max(g.segmentRollTime(topic, tracker.config, start, now), earliest)
}
