package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file has the clauses about consumer groups, apart from their capacity.

func (s situation) describeLongPoll() string {
	g := s.group
	perRecord := s.timePerRecord()
	if s.consumerRules().HeartbeatsBetweenRecords {
		return "a consumer" + s.ofGroupUnlessNamed() +
			" sends no heartbeats during a slow record, and is evicted after " + s.sessionTimeout()
	}
	limit := s.consumerSetting("max.poll.interval.ms", duration(g.Config.MaxPollInterval))
	if perRecord > g.Config.MaxPollInterval {
		return fmt.Sprintf("a single record%s takes %s, more than %s, and consumers are evicted",
			s.ofGroupUnlessNamed(), duration(perRecord), limit)
	}
	poll := wait.ToDuration(
		float64(g.Config.MaxPollRecords) * perRecord.Seconds() / float64(max(1, g.Processing.Threads)),
	)
	if poll < g.Config.MaxPollInterval || g.Config.MaxPollRecords == scenario.Unbounded {
		return "a consumer" + s.ofGroupUnlessNamed() + " does not poll again within " + limit + " and is evicted"
	}
	return fmt.Sprintf("a full poll%s takes %s × %s = %s, more than %s, and consumers are evicted",
		s.ofGroupUnlessNamed(), format.Int(g.Config.MaxPollRecords), duration(perRecord/time.Duration(max(1,
			g.Processing.Threads))), duration(poll), limit)
}

// ofGroupUnlessNamed returns a phrase such as " of billing" in the sentence of a way. That of a wait has named
// the group already.
func (s situation) ofGroupUnlessNamed() string {
	return textIf(s.way.Way != way.None, " of "+s.group.Name)
}

// describeRebalanceCost returns the end of a clause about what triggers rebalances.
func (s situation) describeRebalanceCost() string {
	if s.group.Protocol == scenario.Eager {
		return ", and an eager rebalance stops all partitions until every member has rejoined"
	}
	return ", and a partition that moves has no owner until the rebalance ends"
}

func (s situation) describeResizes() string {
	count := s.countResizes(0, scenario.Forever)
	if count == 0 {
		return "consumers or partitions were added or removed"
	}
	return "the autoscaler resized the group " + format.Times(count) + textIf(s.set.Replications > 1, " in that run")
}

func (s situation) describeMissingMembers() string {
	g := s.group
	failover := switchOf(s.spec, s.group.Name)
	from, to := s.period()
	switch scaling := s.scalingDuringBacklog(); {
	case failover != nil && failover.Duration != scenario.Forever && failover.At < to &&
		from < failover.At+failover.Duration:
		return "the group starts on the standby only " + duration(failover.Duration) + " after it has left its cluster"
	case g.Autoscaler != nil && scaling.smallest == 0:
		return "the autoscaler had scaled the group to zero" + s.describeActivation(&scaling)
	case g.CanReassignConnectTasks():
		return "no task is running, and Kafka Connect waits for up to " +
			setting("scheduled.rebalance.max.delay.ms", duration(g.Config.TaskDelay)) +
			" before it reassigns a lost one"
	case s.waitsForLostZone():
		return s.describeLostPod("zone")
	}
	return "all consumers of the group have been stopped or have crashed"
}

func (s situation) describeMissingNode() string {
	start := duration(cmp.Or(s.group.Nodes, &scenario.NodePool{}).Start)
	var loss string
	switch {
	case s.waitsForLostNode():
		loss = s.describeLostPod("node")
	case s.waitsForLostZone():
		loss = s.describeLostPod("zone")
	default:
		return "its pod waits for a node, which takes " + start + " to start"
	}
	return loss + textIf(s.group.Pods.RescheduleAfter != scenario.Forever,
		". If the pool is full, a new node takes another "+start+" to start")
}

// describeLostPod states when Kubernetes replaces a pod that is down with its place, which is "node" or "zone".
func (s situation) describeLostPod(place string) string {
	text := "its " + place + " was lost, and Kubernetes "
	switch pods := &s.group.Pods; {
	case pods.RescheduleAfter != scenario.Forever:
		return text + "reschedules a pod only after " + setting("pods.reschedule_after", duration(pods.RescheduleAfter))
	case pods.Kind == scenario.StatefulSet:
		return text + "does not replace the pod of a StatefulSet until the " + place + " returns"
	}
	return text + "does not replace the pod, since pods.reschedule_after is never"
}

// delaysPodsInPeriod reports whether the period overlaps the time for which a scheduled fault keeps the group's pods
// from being rescheduled.
func (s situation) delaysPodsInPeriod(f *scenario.Fault) bool {
	from, to := s.period()
	delay := min(f.Duration, s.group.Pods.RescheduleAfter)
	return f.Process == nil && delay > 0 && f.At <= to && from-f.At < delay
}

// waitsForLostNode reports whether the group's pods have yet to leave a lost node of their pool. The time of a random
// loss is unknown, but without an autoscaler nothing else makes a pod wait for a node.
func (s situation) waitsForLostNode() bool {
	g := s.group
	return g.Nodes != nil && slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool {
		if f.Kind != scenario.NodeLoss || s.spec.Groups[f.Target.Group].Nodes.Pool != g.Nodes.Pool {
			return false
		}
		return s.delaysPodsInPeriod(&f) || (f.Process != nil && g.Autoscaler == nil && g.Pods.RescheduleAfter > 0)
	})
}

// waitsForLostZone reports whether the group's pods have yet to leave a lost zone for another of their zones, while no
// other fault stops them.
func (s situation) waitsForLostZone() bool {
	isOfGroup := func(f *scenario.Fault) bool {
		return f.Target.IncludesAllClientsOf(s.group.Cluster) ||
			(f.Target.Kind == scenario.TargetGroupMember && s.spec.Groups[f.Target.Group].Name == s.group.Name)
	}
	if s.activeFault(scenario.ConsumerCrash, isOfGroup) != nil ||
		s.activeFault(scenario.ConsumerStop, isOfGroup) != nil {
		return false
	}
	return len(s.group.Zones) > 1 && slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool {
		return zones.StopsPodsInZone(s.spec, &f, s.group) && s.delaysPodsInPeriod(&f)
	})
}

func (s situation) describeKilledPod() string {
	return "a stopping consumer of " + s.group.Name + " was killed" + s.atTime() +
		", because its last poll and commit outlasted " +
		setting("terminationGracePeriodSeconds", duration(s.group.Pods.TerminationGrace))
}

func (s situation) describeMissingCoordinator() string {
	c := &s.spec.Clusters[s.group.Cluster]
	switch replicas := c.Config.OffsetsReplicationFactor; {
	case !c.CanCreateOffsetsTopic():
		return "the cluster has fewer brokers than " +
			setting("offsets.topic.replication.factor", format.Int(replicas)) +
			", so the group has no coordinator"
	case replicas == 1:
		return "the group's coordinator is unavailable, and with offsets.topic.replication.factor=1 no other broker " +
			"can take over"
	}
	return "the group has lost its coordinator, and must find and join the next one"
}

// describeOversizedRecord names the lower of the two limits on the records that a group forwards.
func (s situation) describeOversizedRecord() string {
	name, limit := s.producer.SendSizeLimit()
	exceeded := "its producer's " + setting(name, size(limit))
	ofTopic := s.topic.Config.MaxMessageBytes
	if float64(ofTopic) < float64(limit)*s.producer.Config.CompressionRatio {
		exceeded = setting("max.message.bytes", size(ofTopic)) + " of topic " + s.topic.Name
	}
	return "the group stops at a record that it cannot forward, which is larger than " + exceeded
}

func (s situation) metadataMaxAge() string {
	return s.consumerSetting("metadata.max.age.ms", duration(s.group.Config.MetadataMaxAge))
}

func (s situation) describeRestore() string {
	state := cmp.Or(s.group.State, &scenario.GroupState{})
	_, to := s.period()
	return fmt.Sprintf("a partition's new owner must first read its part of about %s of state, at %s",
		format.RoundedBytes(s.spec.StateBytes(state,
			to)), format.ByteRate(float64(cmp.Or(state.Restore, scenario.DefaultStateRestoreRate)), 3))
}

func (s situation) describeUncleanedChangelog() string {
	if s.group.State == nil || s.group.State.Changelog == nil {
		return s.describeRestore()
	}
	index := *s.group.State.Changelog
	t := &s.spec.Topics[index]
	if s.set.IsCleanerBehind() {
		return "the changelog " + t.Name + " is not compacted in time: " + s.describeCompactedLogs()
	}
	return fmt.Sprintf("the changelog %s holds records that have not been compacted yet. Its keys need %s, but its "+
		"active segment is never compacted, and grows up to %s or %s",
		t.Name, format.RoundedBytes(s.spec.LiveBytes(index)),
		setting("segment.bytes", size(t.Config.SegmentBytes)), setting("segment.ms", duration(t.Config.SegmentTime)))
}

func (s situation) describeFetchWait() string {
	c := &s.group.Config
	maxWait := s.consumerSetting("fetch.max.wait.ms", duration(c.FetchMaxWait))
	if c.FetchMinBytes <= 1 {
		return "a consumer has one fetch in flight per broker, which the broker holds for up to " + maxWait
	}
	return "brokers hold each fetch until it has " + s.consumerSetting("fetch.min.bytes", size(c.FetchMinBytes)) +
		", for up to " + maxWait
}

func (s situation) describeCommits() string {
	g := s.group
	if g.FlushesTasks() {
		return s.group.Name + " waits in every commit until the changelogs of its tasks and its offsets are written"
	}
	when := "after"
	records := "poll"
	if g.CommitTiming() == scenario.CommitBeforeProcessing {
		when = "before"
	}
	switch n := g.Config.MaxPollRecords; {
	case clientrules.CommitsPerBatch(g):
		records = "batch that it has fetched from a partition"
	case n == 1:
		records = "record"
	case n != scenario.Unbounded:
		records = "poll of up to " + format.Count(n, "record")
	}
	if g.IsShareGroup() {
		return s.group.Name + " waits for its acknowledgements to be stored after every " + records
	}
	text := fmt.Sprintf("%s commits synchronously %s every %s", s.group.Name, when, records)
	if v := g.Vocabulary(); g.Config.Library.CommitsEachCall && v.Has("auto.commit.interval.ms") {
		return text + " (" + v.Cite("auto.commit.interval.ms=0") + ")"
	}
	return text
}

func (s situation) describeBlockedCommits() string {
	c := &s.spec.Clusters[s.group.Cluster].Config
	return "a synchronous commit blocks until the group's partition of __consumer_offsets has a leader and enough " +
		"in-sync replicas (offsets.topic.replication.factor is " + format.Int(c.OffsetsReplicationFactor) + ")"
}

func (s situation) describeRetries() string {
	f := s.group.Processing.Failing
	switch {
	case f == nil:
		return "calls" + textIf(s.wait.Service != "", " to service "+s.wait.Service) +
			" fail, and each retry waits for a backoff"
	case f.Then == scenario.RetryTopic:
		return format.Percent(f.Share) + " of the records fail and wait in a retry topic"
	}
	blocked := "its partition"
	if f.BackoffBlocksConsumer() {
		blocked = "all partitions of its consumer"
	} else if s.wait.Partition != "" && s.wait.Statistic == wait.Max {
		blocked += " (" + s.wait.Partition + ")"
	}
	if f.Lasts == scenario.Forever && (f.Last == 0 || f.Last == scenario.BlockAndRetry) {
		return "a record that keeps failing is retried forever, and blocks " + blocked
	}
	if len(f.Pauses) > 0 {
		return fmt.Sprintf("a failed record blocks %s for up to %s before each retry", blocked,
			duration(slices.Max(f.Pauses)))
	}
	return "a failed record blocks " + blocked + " until a retry succeeds" +
		textIf(f.Lasts > 0, ", after "+duration(f.Lasts))
}

func (s situation) describeExpiredLocks() string {
	g := s.group
	lock := setting("share.record.lock.duration.ms", duration(g.Config.Share.LockDuration))
	poll := wait.ToDuration(float64(g.Config.MaxPollRecords) * s.timePerRecord().Seconds() /
		float64(max(1, g.Processing.Threads)))
	if poll < g.Config.Share.LockDuration || g.Config.MaxPollRecords == scenario.Unbounded {
		return "a consumer" + s.ofGroupUnlessNamed() + " did not acknowledge its records within " + lock
	}
	return fmt.Sprintf("a full poll%s takes %s for %s, more than %s",
		s.ofGroupUnlessNamed(), duration(poll), format.Count(g.Config.MaxPollRecords, "record"), lock)
}

// describeReset names the auto.offset.reset strategy of the group.
func (s situation) describeReset() string {
	strategy := "latest"
	switch c := &s.group.Config; {
	case c.ResetEarliest:
		strategy = "earliest"
	case c.ResetDuration > 0:
		strategy = "by_duration"
	}
	return s.group.Vocabulary().Cite("auto.offset.reset=" + strategy)
}

// resumesAtCommit returns the end of a sentence about a partition that lost its owner.
func (s situation) resumesAtCommit() string {
	switch g := s.group; {
	case g.IsShareGroup():
		return "its unacknowledged records were delivered again"
	case g.State != nil:
		return "the next owner resumed at the last checkpoint, which is due every " + duration(g.State.Checkpoint)
	case g.CommitTiming() == scenario.CommitAfterProcessing && g.Delivery != scenario.ExactlyOnce:
		return "the next owner resumed at the last commit, which is due every " + s.commitInterval()
	}
	return "the next owner resumed at the last committed offset"
}
