package explain

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file explains the number of rebalances and their pause. The models measure no cause of these figures, so the
// evidence comes from the group's longest lag, its duplicates and its autoscaler.

// IsRebalanceMetric reports whether a metric, which may have labels, is the number of rebalances or their pause.
func IsRebalanceMetric(metric string) bool {
	base := result.BaseName(metric)
	return base == metricname.Rebalances || base == metricname.RebalancePause
}

// RebalanceWait returns the parts of a group's longest lag that concern a rebalance metric. It returns nil if
// they are too short to explain it.
func RebalanceWait(set *result.Set, metric, group string) *wait.Wait {
	label := metricname.OfGroup(group)
	lag := set.MeasuredWait(metricname.LagTime+label, wait.Max)
	if lag == nil {
		return nil
	}

	reasons := []wait.Reason{wait.Rebalance}
	minSeconds := 0.0
	if result.BaseName(metric) == metricname.RebalancePause {
		reasons = append(reasons, wait.DeadMember, wait.NoMember, wait.Restore)
		minSeconds = minRelatedShare * set.MaxOrZero(metricname.RebalancePause+label)
	}
	w := *lag
	w.Parts = slices.DeleteFunc(slices.Clone(lag.Parts), func(p wait.Part) bool {
		return !slices.Contains(reasons, p.Event.Reason())
	})
	if w.Parts.Total() <= minSeconds {
		return nil
	}
	return &w
}

// RemovalOf returns the way in which the coordinator removes running members of a group, or way.None. Each removal
// causes further rebalances. A group that commits before processing has no duplicates to show it, so an eviction
// during its longest lag also counts, as does a rebalance timeout that is too short for a heartbeat.
func RemovalOf(set *result.Set, g *scenario.Group) way.Way {
	removals := []way.Way{way.RebalanceTimeout, way.PollIntervalExceeded, way.SessionExpired}
	label := metricname.OfGroup(g.Name)
	duplicates := metricname.RecordsDuplicatedConsumed + label
	for _, x := range set.Ways(duplicates) {
		isLarge := x.Records >= minSecondShare*set.MeanOrZero(duplicates)
		if isLarge && x.Where == g.Name && slices.Contains(removals, x.Way) {
			return x.Way
		}
	}
	w := RebalanceWait(set, metricname.Rebalances, g.Name)
	if w != nil && largestEvent(w) == wait.RebalanceAfterEviction {
		if clientrules.OfConsumer(g.Client).HeartbeatsBetweenRecords {
			return way.SessionExpired
		}
		return way.PollIntervalExceeded
	}
	if isRebalanceTimeoutBelowHeartbeat(g) && set.MaxOrZero(metricname.Rebalances+label) > 0 {
		return way.RebalanceTimeout
	}
	return way.None
}

// isRebalanceTimeoutBelowHeartbeat reports whether a rebalance can end before a member has noticed it.
func isRebalanceTimeoutBelowHeartbeat(g *scenario.Group) bool {
	return !g.Protocol.IsBrokerAssigned() && g.MaxMembers() > 1 &&
		g.Config.RebalanceTimeout < g.Config.HeartbeatInterval
}

// describeRebalances states the subject's figure for the worst group, and its cause.
func (s situation) describeRebalances() description {
	s = s.worst()
	s.wait = RebalanceWait(s.set, s.subject.Metric, s.group.Name)

	var trigger wait.State
	if s.wait != nil {
		trigger = s.wait.Parts.ByReason()[0].Events[0].State
	}
	isCount := s.baseMetric() == metricname.Rebalances
	removal := RemovalOf(s.set, s.group)
	resizes := slices.DeleteFunc(slices.Clone(s.set.Decisions), func(d result.Decision) bool {
		return d.Group != s.group.Name || d.From == d.To
	})

	figure := s.describeRebalanceFigure()
	rules := s.forClients(rebalanceRule)
	conjunction := ", because "
	var cause string
	switch {
	case isCount && isFlapping(resizes):
		cause = "its autoscaler is flapping: it scales the group down and then up again soon after"
	case removal != way.None && (isCount || s.wait == nil || trigger.Event.Reason() == wait.Rebalance):
		cause = s.describeRemoval(removal)
	case isCount && len(resizes) > 0 && (s.wait == nil || trigger.Event == wait.RebalanceAfterScaling):
		cause = "its autoscaler resizes the group"
	case isCount && s.wait != nil:
		cause, rules = s.describeEvent(trigger)
		conjunction = ", for example because " // One peak of the lag shows only a few rebalances.
	case s.wait != nil:
		cause, rules = s.describeEvent(trigger)
		conjunction = ", mainly " + activities[trigger.Event.Reason()] + ", because "
	default:
		hasRebalanced := s.set.MaxOrZero(metricname.Rebalances+metricname.OfGroup(s.group.Name)) > 0
		return description{why: figure + textIf(hasRebalanced, s.describeRebalanceCost()), startsWithName: true}
	}
	return description{why: figure + conjunction + cause, rules: rules, startsWithName: true}
}

// describeRebalanceFigure rounds a count as tables do. They show its mean, so it adds that if the runs differ.
func (s situation) describeRebalanceFigure() string {
	metric := s.baseMetric() + metricname.OfGroup(s.group.Name)
	worst := s.set.MaxOrZero(metric)
	if s.baseMetric() == metricname.RebalancePause {
		return "partitions of " + s.group.Name + " pause for up to " + format.RoundedSeconds(worst)
	}

	text := s.group.Name + " rebalanced " + format.Times(int(format.RoundSignificant(worst, 2)))
	mean := format.ApproximateQuantity(s.set.MeanOrZero(metric), "")
	if mean != format.ApproximateQuantity(worst, "") {
		text += " in its worst run (" + mean + " on average)"
	}
	return text
}

func (s situation) describeRemoval(removal way.Way) string {
	switch {
	case removal == way.RebalanceTimeout:
		text := "members that do not rejoin within " + s.rebalanceTimeout() +
			" are removed, and start another rebalance when they return"
		if isRebalanceTimeoutBelowHeartbeat(s.group) {
			text += ". A member notices a rebalance only at its next heartbeat, after up to " +
				s.consumerSetting("heartbeat.interval.ms", duration(s.group.Config.HeartbeatInterval))
		}
		return text
	case removal == way.PollIntervalExceeded || s.consumerRules().HeartbeatsBetweenRecords:
		return s.describeLongPoll()
	}
	return "members that do not reach the coordinator for " + s.sessionTimeout() + " are removed"
}

// rebalanceTimeout formats the setting that limits how long the coordinator waits for a member to rejoin.
func (s situation) rebalanceTimeout() string {
	c := &s.group.Config
	name := kafkaconfig.RebalanceTimeoutSetting
	if c.RebalanceTimeout == c.MaxPollInterval && c.Library.RebalanceTimeout == 0 {
		name = "max.poll.interval.ms"
	}
	return s.consumerSetting(name, duration(c.RebalanceTimeout))
}
