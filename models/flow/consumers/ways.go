package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// countOf returns the count of records that the group skips, loses or processes again at the given time.
func (g *group) countOf(how way.Way, records float64, at sim.Time) way.Count {
	return way.Count{Way: how, Where: g.spec.Name, Records: records, First: max(0, at.Sub(0))}
}

// addDuplicates counts records of one of the group's topics that it processes again.
func (gm *groupMetrics) addDuplicates(topic int, count way.Count) {
	gm.duplicatesByTopic[topic] += count.Records
	gm.duplicateWaysByTopic[topic].Add(count)
}

// countRedelivered counts records of a redelivered range, at the time of the latest rewind with its way.
func (g *group) countRedelivered(topic int, how way.Way, records float64) {
	g.metrics.addDuplicates(topic, g.countOf(how, records, g.metrics.rewoundAt[how]))
}

// noteRewind assigns a way to the records that were just returned to a partition's backlog for redelivery.
func (g *group) noteRewind(x *groupPartition, how way.Way, at sim.Time) {
	for i := range x.backlog {
		if l := &x.backlog[i]; l.Redelivered && l.Way == way.None {
			l.Way, g.metrics.rewoundAt[how] = how, at
		}
	}
}

// handoverWay returns how a member loses a partition.
func (g *group) handoverWay(v *rebalance.OwnershipChange) way.Way {
	switch {
	case v.HasExceededPollInterval && g.rules.HeartbeatsBetweenRecords:
		return way.SessionExpired
	case v.HasExceededPollInterval:
		return way.PollIntervalExceeded
	case v.CommitAt != sim.Never:
		return way.Rebalance
	case !g.membership.Members[v.Member].Up:
		return way.ConsumerCrash
	case v.HasMissedRebalance:
		return way.RebalanceTimeout
	case v.HasLostCoordinator:
		return way.CoordinatorLost
	}
	return way.SessionExpired
}

// duplicateWays returns the ways of the group's duplicates in one of its topics. written holds those of the
// records that the topic's log contains twice.
func (g *group) duplicateWays(topic int, written way.Counts) way.Counts {
	all := g.metrics.duplicateWaysByTopic[topic].ScaledTo(g.metrics.duplicatesByTopic[topic])
	for _, x := range written {
		x.Where = g.spec.Name
		all.Add(x)
	}
	return all
}
