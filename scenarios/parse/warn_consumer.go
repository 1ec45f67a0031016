package parse

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// warnAboutConsumer warns about a consumer group whose settings prevent it from consuming. The flow
// model cannot simulate such a group, so the scenario is also marked as unsupported by that model.
func (s *resolver) warnAboutConsumer(g *scenario.Group, f *yamlValue[rawConsumerGroup]) {
	s.warnAboutRetryBackoff(g, f.node.Position)
	s.warnAboutFetchWait(g, f.node.Position)
	s.warnAboutShareGroup(g, f.node.Position)
	switch c := &g.Config; {
	case c.ResetNone:
		s.warn(diag.GroupCannotStart, f.node.Position,
			"group %s cannot consume: it starts without committed offsets, and %s is none; use earliest or latest",
			g.Name, s.groupCatalog(g).OwnName("auto.offset.reset"))
	case g.Client.HasFixedFetchTimeout() && c.FetchMinBytes > 1 && c.FetchMaxWait >= c.RequestTimeout:
		s.warn(diag.FetchTimesOut, f.node.Position,
			"group %s consumes nothing unless fetch.min.bytes arrive within request.timeout.ms (%s), "+
				"because its fetches time out; set fetch.max.wait.ms (%s) below that timeout",
			g.Name, format.ExactDuration(c.RequestTimeout), format.ExactDuration(c.FetchMaxWait))
	default:
		return
	}
	s.excludeYearlyModel(f.node, "a group whose settings prevent it from consuming ("+g.Name+")")
}

// warnAboutRetryBackoff warns about blocking retries that wait for max.poll.interval.ms or longer.
func (s *resolver) warnAboutRetryBackoff(g *scenario.Group, pos position) {
	f := g.Processing.Failing
	limit := g.Config.MaxPollInterval
	if f == nil || f.Then != scenario.BlockAndRetry || limit == scenario.Forever {
		return
	}
	calls := len(g.Processing.Calls) > 0
	var longest, total time.Duration
	for _, pause := range f.Pauses {
		if total > 0 && total >= f.Lasts && !calls {
			break // Stop adding backoffs, because the record would have succeeded by now.
		}
		longest = max(longest, pause)
		total += pause
	}
	name := s.groupCatalog(g).OwnName("max.poll.interval.ms")
	fix := "raise " + name + ", shorten retries.after, or use on_failure: retry_topic"
	switch {
	case f.Backoff == scenario.SleepBetweenPolls && longest >= limit:
		s.warnCaveat(diag.BackoffExceedsPollInterval, pos,
			"a consumer of group %s leaves the group when it retries a record: Spring sleeps for %s without "+
				"polling, and max.poll.interval.ms is %s; %s",
			g.Name, format.ExactDuration(longest), format.ExactDuration(limit), fix)
	case f.Backoff != scenario.SleepBetweenPolls && (calls || f.BackoffBlocksConsumer()) && total >= limit:
		s.warnCaveat(diag.BackoffExceedsPollInterval, pos,
			"a consumer of group %s leaves the group when it retries a record: its backoffs add up to %s without a "+
				"poll, and %s is %s; %s",
			g.Name, format.ExactDuration(total), name, format.ExactDuration(limit), fix)
	case longest >= limit:
		alternative := ""
		if g.Client == scenario.Java {
			alternative = ", which framework: spring simulates"
		}
		s.warnCaveat(diag.BackoffPauseAssumed, pos,
			"group %s is assumed to pause the partition and keep polling during its retry backoff of %s; "+
				"a consumer that sleeps instead leaves the group after %s (%s)%s",
			g.Name, format.ExactDuration(longest), name, format.ExactDuration(limit), alternative)
	}
}

func targetsAllMembers(t scenario.Target) bool {
	return t.Kind == scenario.TargetGroupMember && t.Node == 0
}

// warnAboutSlowRollingRestart warns if a rolling restart of a group's members cannot finish before
// the scenario ends.
func (s *resolver) warnAboutSlowRollingRestart(f *scenario.Fault, pos position) {
	if f.Kind != scenario.RollingRestart || !targetsAllMembers(f.Target) {
		return
	}
	g := &s.spec.Groups[f.Target.Group]
	remaining := s.spec.Duration - f.At
	perPod := f.Duration + g.Startup + f.Pause
	if float64(g.InitialPodCount())*perPod.Seconds() > remaining.Seconds() {
		s.warn(diag.RestartTooSlow, pos,
			"the rolling restart does not finish: %s restart one at a time and take %s each, "+
				"but only %s of the scenario remain; start it earlier, or shorten pause or startup",
			g.FormatPodCount(g.InitialPodCount()), format.ExactDuration(perPod.Round(time.Millisecond)),
			format.ExactDuration(remaining))
	}
}

// warnAboutFetchWait warns about a group that cannot keep up because of its fetch settings.
func (s *resolver) warnAboutFetchWait(g *scenario.Group, pos position) {
	if s.spec.EstimateFetchWait(g, g.Members).LimitsThroughput {
		s.warnCaveat(diag.FetchWaitTooLong, pos, s.groupCatalog(g).InOwnNames(
			"group %s cannot keep up: a fetch never reaches fetch.min.bytes, "+
				"so it waits for %s (fetch.max.wait.ms), and a partition receives more than "+
				"max.partition.fetch.bytes in that time; only the batch model shows the growing lag; "+
				"lower fetch.min.bytes or raise max.partition.fetch.bytes"),
			g.Name, format.ExactDuration(g.Config.FetchMaxWait))
	}
}

// warnAboutForwarding warns about a forwarding group whose transactions time out or whose records
// are too large to produce.
func (s *resolver) warnAboutForwarding(g *scenario.Group, f *yamlValue[rawConsumerGroup]) {
	if g.Writer != nil {
		s.warnAboutTransactionTimeout("group "+g.Name, g.Writer, f.node)
	}
	if record, settings := s.spec.UnforwardableRecordSize(g); record > 0 {
		s.warn(diag.ForwardedRecordTooLarge, f.node.Position,
			"group %s stops at its first record, because it cannot write %s to topic %s; set %s to %d or more",
			g.Name, format.ExactBytes(record), s.spec.Topics[*g.Forward].Name, strings.Join(settings, " and "),
			record+scenario.BatchOverheadBytes)
	}
}

// warnAboutOffsetsTopic warns if no group can start because there are too few brokers for
// __consumer_offsets.
func (s *resolver) warnAboutOffsetsTopic(cluster int, f *yamlValue[rawCluster]) {
	c := &s.spec.Clusters[cluster]
	if c.CanCreateOffsetsTopic() ||
		!slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Cluster == cluster }) {
		return
	}
	pos := cmp.Or(f.val.brokerList.node, f.val.brokerCount.node, f.node).Position
	s.warn(diag.OffsetsTopicUnavailable, pos,
		"no consumer group can start: __consumer_offsets needs %s, but the cluster has %d; "+
			"set offsets.topic.replication.factor: %d in the cluster's config",
		format.Count(c.Config.OffsetsReplicationFactor, "broker"), len(c.InitialBrokers()), len(c.InitialBrokers()))
}

// warnAboutStandby warns if a producer fails over only after its delivery timeout, or if no group
// consumes its standby topic.
func (s *resolver) warnAboutStandby(p *scenario.Producer, f *rawProducer, consumed []bool) {
	if p.Standby == nil {
		return
	}
	pos := f.standbyTarget.node.Position
	if p.Standby.After > p.Config.DeliveryTimeout && !p.HasOutbox {
		s.warn(diag.StandbyTooLate, pos,
			"producer %s expires records after %s but fails over to its standby only after %s, "+
				"so records are lost in between; lower standby.after",
			p.Name, format.ExactDuration(p.Config.DeliveryTimeout), format.ExactDuration(p.Standby.After))
	}
	if consumed[p.Topic] && !consumed[p.Standby.Topic] {
		s.warn(diag.StandbyNotConsumed, pos,
			"no group consumes %s in cluster %s, so records that fail over to it are never processed; "+
				"add a group for that topic, or move one there with a group_switch",
			s.spec.Topics[p.Standby.Topic].Name, s.spec.Clusters[s.spec.Topics[p.Standby.Topic].Cluster].Name)
	}
}

// warnAboutStreamsSettings warns about explicit Kafka Streams settings that have no effect.
func (s *resolver) warnAboutStreamsSettings(g *scenario.Group, pos position) {
	rules := kafkaconfig.StreamsSettingRules(new(scenario.StreamsConfig))
	i := slices.IndexFunc(g.Settings, func(setting scenario.Setting) bool {
		_, found := kafkaconfig.FindRule(rules, setting.Name)
		return found && setting.DefaultSource == "" && setting.Name != kafkaconfig.StreamsCacheSetting &&
			(setting.Name != "num.standby.replicas" || g.Config.Streams.Standbys > 0)
	})
	switch {
	case i < 0 || g.UsesWarmupReplicas():
	case g.State == nil:
		s.warn(diag.StreamsSettingUnused, pos,
			"%s applies to stateful tasks, and group %s is simulated without state; add the size of its stores, "+
				"as in state: {size: 20 GB}", g.Settings[i].Name, g.Name)
	default:
		s.warnCaveat(diag.StreamsSettingUnused, pos,
			"%s has no effect with protocol: consumer, where tasks move before their state is restored; "+
				"use protocol: cooperative", g.Settings[i].Name)
	}
}
