package parse

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnOfConsumer warns of a group whose settings keep it from reading. A day would let it read.
func (s *resolver) warnOfConsumer(g *scenario.Group, f *value[fileConsumer]) {
	s.warnOfBackoff(g, f.node.at)
	s.warnOfFetchWait(g, f.node.at)
	switch c := &g.Config; {
	case c.ResetNone:
		s.warn(f.node.at, "group %s reads nothing: it begins without a committed offset, and auto.offset.reset: none gives it none; write earliest or latest", g.Name)
	case g.Client == scenario.Java && c.FetchMinBytes > 1 && c.FetchMaxWait >= c.RequestTimeout: // kgo waits for longer than the broker
		s.warn(f.node.at, "group %s reads nothing until fetch.min.bytes have come within request.timeout.ms (%s), after which it gives up a fetch; make fetch.max.wait.ms (%s) shorter than that",
			g.Name, quantity.FormatDuration(c.RequestTimeout), quantity.FormatDuration(c.FetchMaxWait))
	default:
		return
	}
	s.unsupportedBy(scenario.FlowPlane, f.node, "not yet supported: a day with a group that its settings keep from reading ("+g.Name+"); change them as the warning says, or simulate a few minutes with --plane batch")
}

// warnOfBackoff warns of blocking retries that wait for max.poll.interval.ms or longer.
func (s *resolver) warnOfBackoff(g *scenario.Group, at place) {
	f, limit := g.Processing.Failing, g.Config.MaxPollInterval
	if f == nil || f.Then != scenario.Block || g.Client != scenario.Java {
		return
	}
	calls := len(g.Processing.Calls) > 0
	var longest, total time.Duration
	for _, pause := range f.Pauses {
		if total > 0 && total >= f.Lasts && !calls {
			break // the record has succeeded by now
		}
		longest, total = max(longest, pause), total+pause
	}
	const fix = "raise max.poll.interval.ms, shorten retries.after, or use on_failure: retry_topic"
	switch {
	case f.Backoff == scenario.SleepBetweenPolls && longest >= limit:
		s.doubt(at, "a consumer of group %s leaves the group when it retries a record: Spring sleeps for %s without polling, and max.poll.interval.ms is %s; %s",
			g.Name, quantity.FormatDuration(longest), quantity.FormatDuration(limit), fix)
	case f.Backoff != scenario.SleepBetweenPolls && (calls || f.Sleeps()) && total >= limit:
		s.doubt(at, "a consumer of group %s leaves the group when it retries a record: its backoffs add up to %s without a poll, and max.poll.interval.ms is %s; %s",
			g.Name, quantity.FormatDuration(total), quantity.FormatDuration(limit), fix)
	case longest >= limit:
		s.doubt(at, "group %s is assumed to pause the partition and keep polling during its retry backoff of %s; "+
			"a consumer that sleeps instead leaves the group after max.poll.interval.ms (%s), which framework: spring simulates",
			g.Name, quantity.FormatDuration(longest), quantity.FormatDuration(limit))
	}
}

// targetsAllMembers reports whether a target is every member of a group.
func targetsAllMembers(t scenario.Target) bool { return t.Kind == scenario.TargetMember && t.Node == 0 }

// warnOfDeploy warns of members that restart one after the other until after the end.
func (s *resolver) warnOfDeploy(f *scenario.Fault, at place) {
	if f.Kind != scenario.RollingRestart || !targetsAllMembers(f.Target) {
		return
	}
	g := &s.spec.Groups[f.Target.Group]
	left := s.spec.Duration - f.At
	if each := f.Duration + g.Startup + f.Pause; float64(g.Pods())*each.Seconds() > left.Seconds() {
		s.warn(at, "%s restart for %s each, one after the other, and the scenario ends after %s; begin earlier, or make pause or startup shorter",
			g.Size(g.Pods()), quantity.FormatDuration(each.Round(time.Millisecond)), quantity.FormatDuration(left))
	}
}

// warnOfFetchWait warns of a group that cannot keep up because of its fetch settings.
func (s *resolver) warnOfFetchWait(g *scenario.Group, at place) {
	if s.spec.FetchWaitOf(g, g.Members).LimitsThroughput {
		s.doubt(at, "group %s cannot keep up: a fetch never reaches fetch.min.bytes, so it waits for %s (fetch.max.wait.ms), and a partition receives more than "+
			"max.partition.fetch.bytes in that time; only the batch model shows the growing lag; lower fetch.min.bytes or raise max.partition.fetch.bytes",
			g.Name, quantity.FormatDuration(g.Config.FetchMaxWait))
	}
}

// warnOfWriter warns of a group that forwards nothing.
func (s *resolver) warnOfWriter(g *scenario.Group, f *value[fileConsumer]) {
	if g.Writer != nil {
		s.warnOfTransactionTimeout("group "+g.Name, g.Writer, f.node)
	}
	if record, settings := s.spec.StopsAt(g); record > 0 {
		s.warn(f.node.at, "group %s stops at its first record, as it can never write %s to topic %s; set %s to %d or more",
			g.Name, quantity.FormatBytes(record), s.spec.Topics[*g.Forward].Name, strings.Join(settings, " and "), record+scenario.BatchOverhead)
	}
}

// warnOfOffsetsTopic warns of groups that never start.
func (s *resolver) warnOfOffsetsTopic(cluster int, f *value[fileCluster]) {
	c := &s.spec.Clusters[cluster]
	if c.GroupsStart() || !slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Cluster == cluster }) {
		return
	}
	at := f.node.at
	for _, n := range []*node{f.is.brokers.node, f.is.brokerList.node} {
		if n != nil {
			at = n.at
		}
	}
	s.warn(at, "no group ever starts and nothing is read: __consumer_offsets needs %s and the cluster has %d; set offsets.topic.replication.factor: %d in the cluster's config",
		quantity.FormatCount(c.Config.OffsetsReplicationFactor, "broker"), len(c.Founders()), len(c.Founders()))
}

// warnOfForgottenOffsets warns of a group that is without members for so long that its
// coordinator deletes its positions (OffsetMetadataManager.cleanupExpiredOffsets), which no run does.
func (s *resolver) warnOfForgottenOffsets(f *scenario.Fault, at place) {
	if f.Kind != scenario.ConsumerStop && f.Kind != scenario.ConsumerCrash || f.Target.Kind != scenario.TargetMember || f.Duration == scenario.Forever {
		return
	}
	g := &s.spec.Groups[f.Target.Group]
	kept := s.spec.Clusters[g.Cluster].Config.OffsetsRetention
	if f.Duration <= kept || g.Members > 1 && !targetsAllMembers(f.Target) {
		return
	}
	s.warn(at, "group %s is without members for %s, and Kafka deletes its committed offsets after %s (offsets.retention.minutes), so that it begins again by its auto.offset.reset; this run lets it resume where it was",
		g.Name, quantity.FormatDuration(f.Duration), quantity.FormatDuration(kept))
}

// warnOfStandby warns of one that comes too late, and of one that nobody reads.
func (s *resolver) warnOfStandby(p *scenario.Producer, f *fileProducer, read []bool) {
	if p.Standby == nil {
		return
	}
	at := f.standby.node.at
	if p.Standby.After > p.Config.DeliveryTimeout {
		s.warn(at, "producer %s gives records up after %s and turns to its standby after %s, so that it loses what it offers in between; let after be less",
			p.Name, quantity.FormatDuration(p.Config.DeliveryTimeout), quantity.FormatDuration(p.Standby.After))
	}
	if read[p.Topic] && !read[p.Standby.Topic] {
		s.warn(at, "no group reads %s in cluster %s, so that what goes there is never processed; add a group of that topic",
			s.spec.Topics[p.Standby.Topic].Name, s.spec.Clusters[s.spec.Topics[p.Standby.Topic].Cluster].Name)
	}
}

// warnOfStreams warns about settings of Kafka Streams that the user wrote and that have no effect.
func (s *resolver) warnOfStreams(g *scenario.Group, at place) {
	rules := kafkaconfig.StreamsRules(new(scenario.StreamsConfig))
	i := slices.IndexFunc(g.Settings, func(written scenario.Setting) bool {
		_, found := kafkaconfig.FindRule(rules, written.Name)
		return found && written.By == "" && (written.Name != "num.standby.replicas" || g.Config.Streams.Standbys > 0)
	})
	switch {
	case i < 0 || g.HasWarmups():
	case g.State == nil:
		s.warn(at, "%s applies to stateful tasks, and group %s is simulated without state; add the size of its stores, as in state: {size: 20 GB}", g.Settings[i].Name, g.Name)
	default:
		s.doubt(at, "%s has no effect with protocol: consumer, where tasks move before their state is restored; use protocol: cooperative", g.Settings[i].Name)
	}
}
