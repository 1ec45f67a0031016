package ledger

import (
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// readMirrorJournal reads the copies that a MirrorMaker 2 worker has sent. They keep the ID of
// their source, so a record that is in the source log twice has two sends. Those complete in order,
// because they go to the same partition.
func (a *runAnalyzer) readMirrorJournal(file *journal.File) {
	var sends []*trackedRecord
	group := file.Header.SpecIndex
	open := map[recordAt][]*trackedRecord{}
	for k := range file.Entries {
		e := &file.Entries[k]
		key := recordAt{a.recordByID(e.RecordID), int(e.TopicIndex)}
		at := a.unixToScenarioTime(e.AtUnixNanos)
		switch {
		case key.record == nil || !a.hasPartition(partitionOf(e)):
		case e.Kind == journal.RecordSent:
			c := &trackedRecord{
				scheduledAt:   at,
				enqueuedAt:    at,
				offset:        unknownOffsetOrPartition,
				partition:     e.Partition,
				topicIndex:    e.TopicIndex,
				producerIndex: uint16(len(a.spec.Producers) + group),
				sent:          true,
				sentBeforeEnd: at <= a.runEnd,
			}
			sends = append(sends, c)
			open[key] = append(open[key], c)
			a.lineage.mirrorSends[key] = append(a.lineage.mirrorSends[key], c)
		case (e.Kind == journal.RecordAcked || e.Kind == journal.RecordFailed) && len(open[key]) > 0 && at <= a.runEnd:
			a.completeCopy(open[key][0], key.record, group, e)
			open[key] = open[key][1:]
		}
	}
	a.endForwarderSends(file, sends)
	a.lineage.allMirrorSends = append(a.lineage.allMirrorSends, sends...)
}

// recordAtPosition returns the record or the copy that a send put at a log position, or nil if
// there was no such send. A mirror's copy without an acknowledgement is attributed to the first
// send that has none, or else to the first of all.
func (a *runAnalyzer) recordAtPosition(id journal.RecordID, at logPosition) *trackedRecord {
	r := a.recordByID(id)
	if r == nil || r.topicIndex == at.Topic {
		return r
	}
	sends := a.lineage.mirrorSends[recordAt{r, int(at.Topic)}]
	if len(sends) == 0 {
		return nil
	}
	i := slices.IndexFunc(sends, func(c *trackedRecord) bool { return c.offset == at.offset })
	if i < 0 {
		i = slices.IndexFunc(sends, func(c *trackedRecord) bool { return c.status != sendAcked })
	}
	return sends[max(0, i)]
}

// isDestroyed reports whether the region of a topic was lost during the run.
func (a *runAnalyzer) isDestroyed(topic int) bool {
	return slices.ContainsFunc(a.runObservations.Faults, func(f AppliedFault) bool {
		s := &a.spec.Faults[f.FaultIndex]
		return !f.At.IsZero() && s.IsRegionLoss() && s.Target.Cluster == a.spec.Topics[topic].Cluster
	})
}

// isLostWithCluster reports whether a record of a destroyed topic counts as truncated, given the groups that have not
// processed it. If the topic has mirrors, only they matter.
func (a *runAnalyzer) isLostWithCluster(topic int, missing uint32) bool {
	var mirrors uint32
	for g := range a.spec.Groups {
		if x := &a.spec.Groups[g]; a.spec.IsMirror(x) && slices.Contains(x.Topics, topic) {
			mirrors |= 1 << g
		}
	}
	return missing&mirrors != 0 || (mirrors == 0 && missing != 0)
}

// regionCounts returns the delays on the link, and the recovery of each group that fails over.
func (a *runAnalyzer) regionCounts() (counts tally.Regions) {
	if len(a.spec.Clusters) == 1 {
		return counts
	}
	counts.Delay = a.linkDelays()
	counts.Ends = a.spec.PipelineEnds()
	for p := range a.spec.Producers {
		if recovery, found := a.recoveryOf(p); found {
			counts.Recoveries = append(counts.Recoveries, recovery)
		}
	}
	return counts
}

// linkDelays returns the time from the creation of each record until it had first crossed the link
// with a client. That is when a producer or a forwarding group received its acknowledgement, or
// when any other group processed it.
func (a *runAnalyzer) linkDelays() *stats.Sketch {
	delays := new(stats.Sketch)
	for p := range a.spec.Producers {
		if a.spec.PublishesRemotely(&a.spec.Producers[p]) {
			delays.Merge(&a.producerLedgers[p].produceLatency)
		}
	}
	for i := range a.spec.Groups {
		g := &a.spec.Groups[i]
		if !a.spec.CrossesLink(g) {
			continue
		}
		a.forEachRecord(func(_ int, r *trackedRecord) {
			v := a.lineage.visitOf(r, i)
			at := v.firstReadAt
			hasCrossed := v.readCount > 0
			if g.Forward != nil {
				at = v.firstAckAt
				hasCrossed = v.isAcked
			}
			if hasCrossed && r.scheduledAt >= a.warmupEnd {
				delays.Add(max(0, int64(at-r.scheduledAt)), 1)
			}
		})
	}
	return delays
}

// recoveryOf returns how the groups that read a producer's topic recovered in the standby, if any failed over.
func (a *runAnalyzer) recoveryOf(p int) (recovery tally.Recovery, found bool) {
	topic := a.spec.Producers[p].Topic
	var first *groupFailover
	recovery.ResumeAtByGroup = map[int]scenarioTime{}
	for g := range a.groupLedgers {
		b := &a.groupLedgers[g]
		if b.failover == nil || !slices.Contains(b.failover.primaryTopics, topic) {
			continue
		}
		if first == nil || b.failover.stoppedAt < first.stoppedAt {
			first = b.failover
		}
		for i := range b.partitionStates {
			if x := b.partitionStates[i].standby; x != nil {
				recovery.ConsumersResumeAt = max(recovery.ConsumersResumeAt, x.assignedAt)
				recovery.ResumeAtByGroup[g] = max(recovery.ResumeAtByGroup[g], x.assignedAt)
			}
		}
	}
	if first == nil {
		return recovery, false
	}
	recovery.IsOfGroup = true
	recovery.HasConsumers = true
	recovery.HasFailedOver = first.resumedAt < a.loadEnd
	recovery.FailedAt = a.failureTime(a.spec.Topics[topic].Cluster, first.stoppedAt)
	a.fillRecoveryPoint(&recovery, p, first)
	return recovery, true
}

// failureTime returns when a cluster failed, if it was down when a group was stopped. Otherwise it returns stoppedAt.
func (a *runAnalyzer) failureTime(cluster int, stoppedAt scenarioTime) scenarioTime {
	failedAt := stoppedAt
	for i := range a.runObservations.Faults {
		f := &a.runObservations.Faults[i]
		target := &a.spec.Faults[f.FaultIndex].Target
		if !f.At.IsZero() && target.Kind == scenario.TargetCluster && target.Cluster == cluster &&
			a.faultEndTime(f) > stoppedAt {
			failedAt = min(failedAt, a.toScenarioTime(f.At))
		}
	}
	return failedAt
}

// fillRecoveryPoint sets the records that the primary cluster had acknowledged, and that the standby lacks when a group
// starts there.
func (a *runAnalyzer) fillRecoveryPoint(recovery *tally.Recovery, p int, x *groupFailover) {
	mirror := a.spec.MirrorOf(a.spec.Producers[p].Topic, x.Cluster)
	oldest := recovery.FailedAt
	a.forEachRecord(func(producer int, r *trackedRecord) {
		if producer != p || !a.isConfirmed(r) || r.scheduledAt > recovery.FailedAt {
			return
		}
		if v := a.lineage.visitOf(r, mirror); !v.isAcked || v.firstAckAt > x.resumedAt {
			recovery.MissingAckedRecords++
			oldest = min(oldest, r.scheduledAt)
		}
	})
	recovery.HasMirror = mirror >= 0
	recovery.MissingRecords = recovery.MissingAckedRecords
	recovery.MissingPeriod = recovery.FailedAt - oldest
}
