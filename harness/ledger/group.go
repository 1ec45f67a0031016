package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// noOwner marks a partition that is not assigned to any consumer.
const noOwner = -1

// A groupLedger holds the observed history and the statistics of one consumer group.
type groupLedger struct {
	groupIndex       int
	partitions       []Partition
	indexByPartition map[Partition]int     // maps a partition to its index in partitions; never iterated
	members          []consumerIncarnation // one entry per incarnation of a consumer process
	// journal entries, finished polls, exits and pauses of the consumers, sorted by time
	events         []groupEvent
	nextEventIndex int // index of the first event not yet applied
	// consumption state of each partition, in the same order as partitions
	partitionStates   []partitionConsumptionState
	initialGeneration int32 // highest group generation before the scenario starts
	// set of group generations begun after the scenario starts; its size is the rebalance count
	generationsAfterStart map[int32]bool
	// latest delivered sequence number per producer instance and partition; never iterated
	lastSequenceByKey map[orderingKey]uint64
	groupMaskBit      uint32

	lagRecords, lagTime, committedOffsetLag      stats.Sketch
	memberCount                                  stats.Sketch
	totalConsumerUptime, longestConsumptionPause scenarioTime
	hasConsumptionPause                          bool
	peakLag                                      tally.LagPeakTracker
	// the group's consumption statistics per topic, indexed like Spec.Topics
	consumptionByTopic    []topicConsumptionStats
	share                 *ShareGroupState // nil for a consumer group
	finalCommittedOffsets map[Partition]int64
	failover              *groupFailover // nil unless the group switches to a standby
}

// An orderingKey identifies the records of one producer instance in one partition. Kafka guarantees
// order only among the records that have the same orderingKey.
type orderingKey struct {
	partitionIndex               int
	producerIndex, instanceIndex uint16
}

// A topicConsumptionStats holds the statistics of one consumer group's reads from one topic.
type topicConsumptionStats struct {
	duplicateCount, outOfOrderCount int64
	retriedCount, supersededCount   int64
	deliveryLatency                 stats.Sketch
}

// A partitionConsumptionState is the consumption state of one partition within a consumer group.
type partitionConsumptionState struct {
	ownerMemberIndex     int   // index in groupLedger.members of the consumer that owns the partition, or noOwner
	needsPosition        bool  // true until the partition's new consumer has reported its position
	position             int64 // offset of the next record to process
	committedOffset      int64 // committed offset, or unknownOffsetOrPartition if there is none
	isConsumptionStopped bool  // true if the partition has not been consumed since stoppedAt
	stoppedAt            scenarioTime
	assignedAt           scenarioTime
	lastLagSample        lagSample         // the high watermark and the group's offsets at the latest watermark sample
	uncommittedEntries   []*journal.Entry  // records processed in transactions that are still open
	standby              *standbyPartition // nil unless the partition is in the standby of a failover
	share                sharePartition    // zero in a consumer group
}

type consumerIncarnation struct {
	startedAt, endedAt scenarioTime // times at which the consumer process started and ended
}

type groupEventKind uint8

const (
	eventJournalEntry groupEventKind = iota + 1 // a consumer wrote a journal entry
	eventPollProcessed
	eventMemberExit
	eventMemberPause
)

type groupEvent struct {
	at          scenarioTime
	kind        groupEventKind
	memberIndex int // index in groupLedger.members of the consumer that the event is about
	// entry is the consumer's journal entry. It is set only for eventJournalEntry.
	entry *journal.Entry
	poll  *pollResult
}

// A pollResult holds the records that one poll returned to a consumer.
type pollResult struct {
	offsetRanges     []polledRange
	processedEntries []*journal.Entry // journal entries of the records that were processed
}

// A polledRange is the range of offsets that a poll returned from one partition.
type polledRange struct {
	partition   Partition
	firstOffset int64
}

// readConsumerGroups builds the event history of every consumer group from the journals of its members.
func (a *runAnalyzer) readConsumerGroups() error {
	a.groupLedgers = make([]groupLedger, len(a.spec.Groups))
	for g := range a.groupLedgers {
		spec := &a.spec.Groups[g]
		b := &a.groupLedgers[g]
		*b = groupLedger{
			groupIndex:            g,
			indexByPartition:      map[Partition]int{},
			lastSequenceByKey:     map[orderingKey]uint64{},
			generationsAfterStart: map[int32]bool{},
			groupMaskBit:          1 << g,
			consumptionByTopic:    make([]topicConsumptionStats, len(a.spec.Topics)),
			finalCommittedOffsets: a.runObservations.CommittedOffsetsByGroup[g],
		}
		for _, t := range spec.Topics {
			b.subscribe(t, a.spec.Topics[t].Partitions)
		}
		a.readFailover(b)
		for m := 1; m <= spec.MaxMembers(); m++ {
			files := a.journalsOf(journal.RoleConsumer, g, m)
			if len(files) == 0 && m <= spec.Members {
				return fmt.Errorf("member %d of group %s wrote no journal", m, spec.Name)
			}
			for _, file := range files {
				if err := a.readConsumerJournal(b, m, file); err != nil {
					return fmt.Errorf("member %d of group %s: %w", m, spec.Name, err)
				}
			}
		}
		a.readConsumerPauses(b)
		a.addBrokerObservations(b)
	}
	a.forEachPartition(func(_ Partition, b *partitionLedger) { b.mergeInferredWatermarks() })
	return nil
}

// subscribe adds the partitions of a topic to the group.
func (g *groupLedger) subscribe(topic, partitions int) {
	for p := range partitions {
		at := Partition{uint16(topic), int32(p)}
		g.indexByPartition[at] = len(g.partitions)
		g.partitions = append(g.partitions, at)
		g.partitionStates = append(g.partitionStates, partitionConsumptionState{
			ownerMemberIndex: noOwner, committedOffset: unknownOffsetOrPartition,
		})
	}
}

// addBrokerObservations completes a group's history with what the brokers reported, and sorts it.
func (a *runAnalyzer) addBrokerObservations(b *groupLedger) {
	commits := a.runObservations.CommitsByGroup[b.groupIndex]
	for i := range commits {
		b.events = append(b.events, groupEvent{
			at:          a.unixToScenarioTime(commits[i].AtUnixNanos),
			kind:        eventJournalEntry,
			memberIndex: noOwner,
			entry:       &commits[i],
		})
	}
	slices.SortStableFunc(b.events, func(x, y groupEvent) int { return cmp.Compare(x.at, y.at) })
	b.share = a.runObservations.ShareGroups[b.groupIndex]
	if b.share != nil {
		a.readShareDeliveries(b)
	}
}

// A consumerJournalReader converts the journal of one consumer incarnation into group events.
type consumerJournalReader struct {
	*runAnalyzer
	group       *groupLedger
	memberIndex int
	currentPoll *pollResult
}

func (a *runAnalyzer) readConsumerJournal(b *groupLedger, member int, file *journal.File) error {
	r := consumerJournalReader{runAnalyzer: a, group: b, memberIndex: len(b.members)}
	m := consumerIncarnation{startedAt: a.runEnd, endedAt: a.runEnd}
	leaving := false
	for k := range file.Entries {
		e := &file.Entries[k]
		at := a.unixToScenarioTime(e.AtUnixNanos)
		if k == 0 {
			m.startedAt = at
		}
		leaving = leaving || e.Kind == journal.ShutdownRequested || e.Kind == journal.ShutdownCompleted
		if at > a.runEnd {
			continue
		}
		if e.Kind == journal.ShutdownRequested { // It polls no more, but may keep its partitions through a rebalance.
			r.addEvent(groupEvent{at: at, kind: eventMemberPause})
		}
		if e.Kind == journal.ShutdownCompleted {
			m.endedAt = at
		}
		if err := r.addEntryToCurrentPoll(e); err != nil {
			return err
		}
		r.addEvent(groupEvent{at: at, kind: eventJournalEntry, entry: e})
	}
	r.finishPoll()
	if !leaving {
		m.endedAt = a.memberCrashTime(b.groupIndex, member, file)
	}
	if x := b.failover; x != nil && m.startedAt < x.stoppedAt {
		m.endedAt = min(m.endedAt, x.resumedAt) // A member that cannot leave its group is killed.
	}
	if m.endedAt < a.runEnd {
		r.addEvent(groupEvent{at: m.endedAt, kind: eventMemberExit})
	}
	b.members = append(b.members, m)
	return nil
}

func (r *consumerJournalReader) addEvent(e groupEvent) {
	e.memberIndex = r.memberIndex
	r.group.events = append(r.group.events, e)
}

// addEntryToCurrentPoll adds a RecordsPolled or RecordProcessed journal entry to its poll.
func (r *consumerJournalReader) addEntryToCurrentPoll(e *journal.Entry) error {
	switch e.Kind { //nolint:exhaustive // other entries are not part of a poll
	case journal.RecordsPolled:
		if r.currentPoll != nil && r.currentPoll.isEndedBy(e) {
			r.finishPoll()
		}
		if r.currentPoll == nil {
			r.currentPoll = &pollResult{}
		}
		next := e.Offset + int64(e.Count)
		r.currentPoll.offsetRanges = append(r.currentPoll.offsetRanges, polledRange{partitionOf(e), e.Offset})
		if at := r.unixToScenarioTime(e.AtUnixNanos); at >= 0 && r.hasPartition(partitionOf(e)) {
			b := r.partitionLedgerOf(partitionOf(e))
			b.inferredWatermarks = append(b.inferredWatermarks, observedWatermark{
				at: at, highWatermark: next, inferredFromPoll: true,
			})
		}
	case journal.RecordProcessed, journal.ProcessingFailed:
		if r.currentPoll == nil {
			return fmt.Errorf("it processed offset %d of partition %d without having polled it", e.Offset, e.Partition)
		}
		r.currentPoll.processedEntries = append(r.currentPoll.processedEntries, e)
	}
	return nil
}

// finishPoll ends the poll that is being read from the journal. If the consumer processed any of
// the poll's records, it adds an eventPollProcessed event at the time of the last processed record.
func (r *consumerJournalReader) finishPoll() {
	if r.currentPoll != nil && len(r.currentPoll.processedEntries) > 0 {
		last := r.currentPoll.processedEntries[len(r.currentPoll.processedEntries)-1]
		r.addEvent(groupEvent{
			at: r.unixToScenarioTime(last.AtUnixNanos), kind: eventPollProcessed, poll: r.currentPoll,
		})
	}
	r.currentPoll = nil
}

// isEndedBy reports whether the RecordsPolled entry e starts a new poll instead of continuing p.
func (p *pollResult) isEndedBy(e *journal.Entry) bool {
	return len(p.processedEntries) > 0 ||
		slices.ContainsFunc(p.offsetRanges, func(r polledRange) bool { return r.partition == partitionOf(e) })
}

func partitionOf(e *journal.Entry) Partition { return Partition{e.TopicIndex, e.Partition} }

// memberKillTime returns when the consumer process that wrote a journal was killed by an injected fault or at the end
// of its grace period, if it was.
func (a *runAnalyzer) memberKillTime(group, member int, file *journal.File) (scenarioTime, bool) {
	if !file.KilledAt.IsZero() {
		return a.toScenarioTime(file.KilledAt), true
	}
	return a.findKillTime(a.lastEntryTime(file), func(f *scenario.Fault) bool {
		isMember := f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == group &&
			(f.Target.Node == member || f.Target.Node == 0)
		return (isMember && (f.Kind == scenario.ConsumerCrash || f.Kind == scenario.GroupSwitchToMirror)) ||
			zones.StopsGroup(a.spec, f, &a.spec.Groups[group])
	})
}

// memberCrashTime returns the time of death of a consumer process that did not shut down cleanly.
// It adds a disturbance warning if no injected fault explains the crash.
func (a *runAnalyzer) memberCrashTime(group, member int, file *journal.File) scenarioTime {
	last := a.lastEntryTime(file)
	g := &a.spec.Groups[group]
	at, expected := a.memberKillTime(group, member, file)
	// Workers are killed after the run. The harness reports those that exit earlier. A consumer is also killed
	// after the run if it is stuck, or still finishing a long poll after a stop.
	if !expected && (a.spec.IsMirror(g) || file.OutlivedRun || last > a.runEnd) {
		return a.runEnd
	}
	if !expected {
		a.addDisturbance("member %d of group %s exited unexpectedly at %s", member, a.spec.Groups[group].Name, last)
		return last
	}
	return min(at, a.runEnd)
}

// readConsumerPauses adds an event for each injected fault that paused one of the group's
// consumers.
func (a *runAnalyzer) readConsumerPauses(b *groupLedger) {
	for i := range a.runObservations.Faults {
		f := &a.runObservations.Faults[i]
		s := &a.spec.Faults[f.FaultIndex]
		if s.Kind != scenario.ConsumerPause || f.At.IsZero() || s.Target.Group != b.groupIndex {
			continue
		}
		at := a.toScenarioTime(f.At)
		first := 0
		for m := 1; m <= a.spec.Groups[b.groupIndex].MaxMembers(); m++ {
			incarnations := len(a.journalsOf(journal.RoleConsumer, b.groupIndex, m))
			for memberIndex := first; memberIndex < first+incarnations; memberIndex++ {
				if (m == s.Target.Node || s.Target.Node == 0) && b.members[memberIndex].isRunning(at) {
					b.events = append(b.events, groupEvent{at: at, kind: eventMemberPause, memberIndex: memberIndex})
				}
			}
			first += incarnations
		}
	}
}

// isRunning reports whether the consumer process exists at the given time. A paused process counts
// as running.
func (c *consumerIncarnation) isRunning(at scenarioTime) bool {
	return c.startedAt <= at && at <= c.endedAt
}

func (g *groupLedger) runningMemberCount(at scenarioTime) (count int64) {
	for m := range g.members {
		if g.members[m].isRunning(at) {
			count++
		}
	}
	return count
}

// groupStatistics returns the group's statistics, including its reads from each of its topics.
func (g *groupLedger) groupStatistics(spec *scenario.Group) tally.Group {
	s := tally.Group{
		Rebalances:              int64(len(g.generationsAfterStart)),
		LongestRebalancePause:   g.longestConsumptionPause,
		HasRebalancePause:       g.hasConsumptionPause,
		LagPeak:                 g.peakLag,
		LagRecords:              &g.lagRecords,
		LagTime:                 &g.lagTime,
		CommittedOffsetLag:      &g.committedOffsetLag,
		MemberCountDistribution: &g.memberCount,
		TotalMemberRunTime:      g.totalConsumerUptime,
	}
	if g.share != nil {
		s.Rebalances = int64(g.share.LastEpoch - g.share.FirstEpoch)
	}
	for _, t := range spec.Topics {
		r := &g.consumptionByTopic[t]
		s.ConsumptionByTopic = append(s.ConsumptionByTopic, tally.TopicConsumption{
			DuplicatedRecords: r.duplicateCount,
			OutOfOrderRecords: r.outOfOrderCount,
			DeliveryLatency:   &r.deliveryLatency,
			CanProcessingFail: spec.Processing.Failing != nil,
			RetriedRecords:    r.retriedCount,
			SupersededRecords: r.supersededCount,
		})
	}
	return s
}
