package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// maxConsumerGroups is the largest supported number of consumer groups. Each record tracks groups in a
// 32-bit mask.
const maxConsumerGroups = 32

// A topicLedger holds the observed history and the statistics of one topic.
type topicLedger struct {
	partitions         []partitionLedger
	hasAcksAllProducer bool   // true if at least one producer of the topic uses acks=all
	consumerGroupMask  uint32 // bit mask of the groups that consume the topic
	failoverTimes      stats.Sketch

	cleanElections, uncleanElections, isrShrinks, isrExpansions int64
}

// A partitionLedger holds the observed history and the statistics of one partition.
type partitionLedger struct {
	// the partition's leader and health over time; the intervals cover the run without gaps
	stateIntervals      []partitionStateInterval
	longestProduceStall scenarioTime
	isDestroyed         bool // true if the cluster is lost during the run

	leaderlessTime, underReplicatedTime, underMinISRTime, unavailableTime scenarioTime

	log        finalLog
	watermarks []observedWatermark // observed high watermarks of the partition, sorted by time
	// high watermarks inferred from consumer polls; emptied by mergeInferredWatermarks
	inferredWatermarks        []observedWatermark
	highWatermark             int64 // latest high watermark reported by the current leader
	nextWatermarkIndex        int
	currentStateIntervalIndex int
	pendingRecordEvents       []pendingRecordEvent
}

// A partitionStateInterval is a period in which a partition's leader and health did not change.
type partitionStateInterval struct {
	startTime   scenarioTime
	leader      int32
	leaderEpoch int32

	tally.PartitionHealth
	leaderUnresponsive bool // true if the partition has no leader that responds to clients
}

// An observedWatermark is a high watermark that a broker reported or that was inferred from a
// consumer's poll. Polls give a lower bound, because consumers never receive records at or above
// the high watermark.
type observedWatermark struct {
	at               scenarioTime
	leader           int32
	highWatermark    int64
	inferredFromPoll bool
}

// A partitionChange is a change to a partition's metadata, with the time at which it was committed.
type partitionChange struct {
	at             scenarioTime
	metadataChange *metadatalog.MetadataChange
}

// readPartitions reconstructs the state and the high watermarks of every partition over the run.
func (a *runAnalyzer) readPartitions() error {
	a.topicLedgers = make([]topicLedger, len(a.spec.Topics))
	for t := range a.spec.Topics {
		a.topicLedgers[t].partitions = make([]partitionLedger, a.spec.Topics[t].Partitions)
	}
	for p := range a.spec.Producers {
		if a.spec.Producers[p].Config.Acks == scenario.AcksAll {
			a.topicLedgers[a.spec.Producers[p].Topic].hasAcksAllProducer = true
		}
	}
	for g := range a.spec.Groups {
		if w := a.spec.Groups[g].Writer; w != nil && w.Config.Acks == scenario.AcksAll {
			a.topicLedgers[w.Topic].hasAcksAllProducer = true
		}
	}
	if n := len(a.spec.Groups); n > maxConsumerGroups {
		return fmt.Errorf("the scenario has %d groups, but at most %d can be measured", n, maxConsumerGroups)
	}
	for g := range a.spec.Groups {
		for _, t := range a.spec.Groups[g].Topics {
			a.topicLedgers[t].consumerGroupMask |= 1 << g
		}
	}
	changes := a.partitionChanges()
	a.forEachPartition(func(at Partition, _ *partitionLedger) {
		a.replayPartition(int(at.Topic), int(at.Partition), changes[at.Topic][at.Partition])
	})
	for i := range a.runObservations.Watermarks {
		w := &a.runObservations.Watermarks[i]
		if a.hasPartition(w.Partition) {
			pl := a.partitionLedgerOf(w.Partition)
			pl.watermarks = append(pl.watermarks, observedWatermark{
				at: a.toScenarioTime(w.At), leader: int32(w.LeaderID), highWatermark: w.HighWatermark,
			})
		}
	}
	a.forEachPartition(func(_ Partition, b *partitionLedger) {
		slices.SortStableFunc(b.watermarks, func(x, y observedWatermark) int { return cmp.Compare(x.at, y.at) })
	})
	return nil
}

// partitionChanges returns the metadata changes up to the end of the run, indexed by topic and
// partition. A metadata record is timestamped when the controller creates it, but it is written,
// and so takes effect, one append linger later.
func (a *runAnalyzer) partitionChanges() [][][]partitionChange {
	linger := a.spec.Clusters[0].Config.QuorumAppendLinger
	index := map[string]int{}
	changes := make([][][]partitionChange, len(a.spec.Topics))
	for t := range a.spec.Topics {
		index[TopicName(a.spec, t)] = t
		changes[t] = make([][]partitionChange, a.spec.Topics[t].Partitions)
	}
	for i := range a.runObservations.MetadataHistory.Changes {
		c := &a.runObservations.MetadataHistory.Changes[i]
		if c.Kind != metadatalog.PartitionRegistered && c.Kind != metadatalog.PartitionChanged {
			continue
		}
		t, inScenario := index[c.Topic]
		at := a.toScenarioTime(c.At) + linger
		if inScenario && int(c.Partition) < len(changes[t]) && at <= a.runEnd {
			changes[t][c.Partition] = append(changes[t][c.Partition], partitionChange{at, c})
		}
	}
	return changes
}

// replayPartition replays the metadata changes of partition p of topic t. It counts elections and
// ISR changes and builds the partition's state intervals.
func (a *runAnalyzer) replayPartition(t, p int, changes []partitionChange) {
	pl := &a.topicLedgers[t].partitions[p]
	topic := &a.topicLedgers[t]
	pl.isDestroyed = a.isDestroyed(t)
	for _, m := range changes {
		if m.at < 0 {
			continue
		}
		elected, unclean := m.metadataChange.IsElection()
		switch {
		case unclean:
			topic.uncleanElections++
		case elected:
			topic.cleanElections++
		}
		if m.metadataChange.ShrinksISR() {
			topic.isrShrinks++
		}
		if m.metadataChange.ExpandsISR() {
			topic.isrExpansions++
		}
	}
	a.measureFailovers(topic, changes)
	boundaries := []scenarioTime{0}
	for _, m := range changes {
		boundaries = append(boundaries, max(m.at, 0))
	}
	boundaries = append(boundaries, a.faults.stateChangeTimes...)
	slices.Sort(boundaries)
	next := 0
	state := metadatalog.PartitionRegistration{Leader: metadatalog.NoLeader}
	for _, at := range slices.Compact(boundaries) {
		if at < 0 || at >= a.runEnd {
			continue
		}
		for next < len(changes) && changes[next].at <= at {
			state = changes[next].metadataChange.PartitionRegistration
			next++
		}
		pl.stateIntervals = append(pl.stateIntervals, a.newStateInterval(t, at, &state))
	}
	for i := range pl.stateIntervals {
		until := a.runEnd
		if i+1 < len(pl.stateIntervals) {
			until = pl.stateIntervals[i+1].startTime
		}
		pl.addUnhealthyTime(&pl.stateIntervals[i], until, a.loadEnd)
	}
}

// newStateInterval returns the partition state that results from registration r and the faults
// active at the given time.
func (a *runAnalyzer) newStateInterval(
	topic int,
	at scenarioTime,
	r *metadatalog.PartitionRegistration,
) partitionStateInterval {
	faults := &a.faults
	s := partitionStateInterval{startTime: at, leader: r.Leader, leaderEpoch: r.LeaderEpoch, leaderUnresponsive: true}
	state := tally.PartitionState{
		ReplicaCount:       len(r.Replicas),
		AddingReplicaCount: len(r.AddingReplicas),
		ISRSize:            len(r.ISR),
		MinISR:             a.minISRAt(topic, at),
		UsesAcksAll:        a.topicLedgers[topic].hasAcksAllProducer,
	}
	if leader := int(r.Leader); r.Leader != metadatalog.NoLeader && faults.canLead(leader, at) {
		state.HasLeader = true
		state.IsLeaderResponsive = faults.isResponsive(leader, at) && faults.isReachable(clientsNodeID, leader, at)
		s.leaderUnresponsive = !state.IsLeaderResponsive
		for _, b := range r.ISR {
			if int(b) != leader && (!faults.isResponsive(int(b), at) || !faults.isReachable(int(b), leader, at)) {
				state.HasUnresponsiveFollower = true
			}
		}
	}
	s.PartitionHealth = state.Health()
	return s
}

// addUnhealthyTime adds the length of interval s to the partition's leaderless, under-replicated,
// under-min-ISR and unavailable times, where these states apply. Unavailability counts only until
// loadEnd, because no writes are attempted after that.
func (p *partitionLedger) addUnhealthyTime(s *partitionStateInterval, until, loadEnd scenarioTime) {
	length := until - s.startTime
	if s.Leaderless {
		p.leaderlessTime += length
	}
	if s.UnderReplicated {
		p.underReplicatedTime += length
	}
	if s.UnderMinISR {
		p.underMinISRTime += length
	}
	if s.Unavailable {
		p.unavailableTime += max(0, min(until, loadEnd)-s.startTime)
	}
}

// measureFailovers records the time from each failure of a partition's leader until a new leader is
// registered. Nothing is recorded if the old leader recovers first.
func (a *runAnalyzer) measureFailovers(topic *topicLedger, changes []partitionChange) {
	leader := metadatalog.NoLeader
	failedAt := scenarioTime(0)
	leaderFailed := false
	next := 0
	applyTransitions := func(until scenarioTime) {
		for ; next < len(a.faults.healthChanges) && a.faults.healthChanges[next].at <= until; next++ {
			b := &a.faults.healthChanges[next]
			switch {
			case int32(b.brokerID) != leader:
			case b.recovered:
				leaderFailed = false
			case !leaderFailed:
				failedAt = b.at
				leaderFailed = true
			}
		}
	}
	for _, m := range changes {
		applyTransitions(m.at)
		c := m.metadataChange
		if leaderFailed && c.Leader != metadatalog.NoLeader && c.LeaderEpoch != c.PreviousRegistration.LeaderEpoch {
			topic.failoverTimes.Add(int64(m.at-failedAt), 1)
			leaderFailed = false
		}
		leader = c.Leader
	}
}

// countFencings returns how many times a broker was fenced because its session timed out. It
// excludes the fencing that completes a controlled shutdown.
func (a *runAnalyzer) countFencings() (n int64) {
	linger := a.spec.Clusters[0].Config.QuorumAppendLinger
	for i := range a.runObservations.MetadataHistory.Changes {
		c := &a.runObservations.MetadataHistory.Changes[i]
		at := a.toScenarioTime(c.At)
		if c.Kind == metadatalog.BrokerFenced && !c.InControlledShutdown && at >= 0 && at+linger <= a.runEnd {
			n++
		}
	}
	return n
}

// stateIntervalAt returns the state interval that contains now. Successive calls must not go back in
// time.
func (p *partitionLedger) stateIntervalAt(now scenarioTime) *partitionStateInterval {
	for p.currentStateIntervalIndex+1 < len(p.stateIntervals) &&
		p.stateIntervals[p.currentStateIntervalIndex+1].startTime <= now {
		p.currentStateIntervalIndex++
	}
	return &p.stateIntervals[p.currentStateIntervalIndex]
}

// advanceWatermark sets highWatermark to the latest value that the current leader had reported as
// of now. It ignores reports from a former leader that has not yet learned of its replacement.
func (p *partitionLedger) advanceWatermark(now scenarioTime) {
	for p.nextWatermarkIndex < len(p.watermarks) && p.watermarks[p.nextWatermarkIndex].at <= now {
		m := &p.watermarks[p.nextWatermarkIndex]
		switch {
		case m.inferredFromPoll:
			p.highWatermark = max(p.highWatermark, m.highWatermark)
		case m.at < 0 || p.stateIntervalAt(m.at).leader == m.leader:
			p.highWatermark = m.highWatermark
		}
		p.nextWatermarkIndex++
	}
	p.stateIntervalAt(now)
}

// mergeInferredWatermarks adds the high watermarks inferred from consumer polls to those reported
// by brokers. Brokers are queried only every 50 ms, and a consumer may read a whole burst of
// records between two queries. An inferred value is discarded if the current leader next reports a
// lower one, because the consumer then read from a former leader.
func (p *partitionLedger) mergeInferredWatermarks() {
	byTime := func(x, y observedWatermark) int { return cmp.Compare(x.at, y.at) }
	slices.SortStableFunc(p.inferredWatermarks, byTime)
	var accepted []observedWatermark
	next := 0
	current := 0
	for _, r := range p.inferredWatermarks {
		for current+1 < len(p.stateIntervals) && p.stateIntervals[current+1].startTime <= r.at {
			current++
		}
		for next < len(p.watermarks) &&
			(p.watermarks[next].at < r.at || p.watermarks[next].leader != p.stateIntervals[current].leader) {
			next++
		}
		if next < len(p.watermarks) && p.watermarks[next].highWatermark >= r.highWatermark {
			accepted = append(accepted, r)
		}
	}
	p.watermarks = append(p.watermarks, accepted...)
	slices.SortStableFunc(p.watermarks, byTime)
	p.inferredWatermarks = nil
}

// topicStatistics returns the topic's statistics, aggregated over its partitions.
func (t *topicLedger) topicStatistics() tally.Topic {
	s := tally.Topic{
		CleanElections:   t.cleanElections,
		UncleanElections: t.uncleanElections,
		ISRShrinks:       t.isrShrinks,
		ISRExpands:       t.isrExpansions,
		FailoverTimes:    &t.failoverTimes,
	}
	for p := range t.partitions {
		b := &t.partitions[p]
		s.LongestProduceStall = max(s.LongestProduceStall, b.longestProduceStall)
		s.LeaderlessTime += b.leaderlessTime
		s.UnderReplicatedTime += b.underReplicatedTime
		s.UnderMinISRTime += b.underMinISRTime
		s.UnavailableTime += b.unavailableTime
	}
	return s
}
