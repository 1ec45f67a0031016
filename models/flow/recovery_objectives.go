package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A primaryOutage is a period in which the primary cluster acknowledges none of the records of a
// record stream that can move to a standby. It determines the RPO and the RTO.
type primaryOutage struct {
	timespan.Span
	primaryStream int
	standbyStream int      // noIndex if the producer does not fail over
	switchedAt    sim.Time // when the producer fails over, or else when the primary cluster recovers
	// unreadByGroup holds the stream's records that each group had yet to process when the outage
	// began, and readableAtByGroup the time from which a group could read new records.
	unreadByGroup     []float64
	readableAtByGroup []sim.Time
	mirrorLag         float64 // acknowledged records that the slowest mirror had yet to copy when the outage began
}

// findPrimaryOutages returns the outages of the producers' primary clusters, before any failover.
func (sm *simulation) findPrimaryOutages() (outages []primaryOutage) {
	loadEnd, _ := sm.loadAndRunEnd()
	for i := range sm.streams {
		if s := &sm.streams[i]; s.SourceStreamIndex == i && s.IsRerouted {
			for _, x := range sm.producers[s.ProducerIndex].periodsWithoutAcks(loadEnd) {
				outages = append(outages, primaryOutage{
					Span: x, primaryStream: i, standbyStream: noIndex, switchedAt: x.To,
					unreadByGroup: make([]float64, len(sm.groups)), readableAtByGroup: slices.Repeat([]sim.Time{sim.Never}, len(sm.groups)),
				})
			}
		}
	}
	return outages
}

// findSwitchTimes sets the time at which the producer of each outage moves to another cluster. It
// drops the outages that begin while the producer is already there.
func (sm *simulation) findSwitchTimes(outages []primaryOutage) []primaryOutage {
	for i := range outages {
		o := &outages[i]
		for k := range sm.streams {
			s := &sm.streams[k]
			if k == o.primaryStream || s.SourceStreamIndex != o.primaryStream || s.ForwardingGroupIndex != noIndex {
				continue
			}
			if active := timespan.Intersect([]timespan.Span{o.Span}, s.ActivePeriods); len(active) > 0 && active[0].From < o.switchedAt {
				o.standbyStream, o.switchedAt = k, active[0].From
			}
		}
	}
	return slices.DeleteFunc(outages, func(o primaryOutage) bool { return o.From > 0 && !sm.streams[o.primaryStream].IsActiveAt(o.From-1) })
}

// mirrorsToStandby returns the groups that forward the primary topic to the standby's cluster, either
// directly or through other clusters.
func (sm *simulation) mirrorsToStandby(o *primaryOutage) []int {
	if o.standbyStream == noIndex {
		return nil
	}
	standby := sm.spec.Topics[sm.streams[o.standbyStream].TopicIndex].Cluster
	return slices.DeleteFunc(sm.groupsOfStream(o.primaryStream), func(i int) bool {
		to := sm.spec.Groups[i].Forward
		return to == nil || !slices.ContainsFunc(sm.spec.TopicsReachedFrom(*to), func(t int) bool { return sm.spec.Topics[t].Cluster == standby })
	})
}

func (sm *simulation) groupsOfStream(stream int) (groups []int) {
	for g := range sm.groupsConsuming(sm.streams[stream].TopicIndex, 0) {
		groups = append(groups, g)
	}
	return groups
}

// recoveringGroups returns the groups that process new records after an outage, and the earliest
// time at which they can. If the standby has no consumers, they wait for the primary cluster.
func (sm *simulation) recoveringGroups(o *primaryOutage) (groups []int, from sim.Time) {
	if o.standbyStream != noIndex {
		if groups = sm.groupsOfStream(o.standbyStream); len(groups) > 0 {
			return groups, sm.writesResumeAt(o)
		}
	}
	return sm.groupsOfStream(o.primaryStream), o.To
}

// writesResumeAt returns when new records are acknowledged again. The standby may be down as well.
func (sm *simulation) writesResumeAt(o *primaryOutage) sim.Time {
	var standby producerState
	standby.spec, standby.rateCurve = &sm.spec.Producers[sm.streams[o.primaryStream].ProducerIndex], sm.streams[o.primaryStream].RateCurve()
	for _, x := range sm.writeStalls {
		if x.streamIndex == o.standbyStream {
			standby.addStall(writeStall{x.Span, x.stallsNewRecordsUntil, x.recordFraction, x.kind, topicMix{}, stalledBatches{}})
		}
	}
	loadEnd, _ := sm.loadAndRunEnd()
	for _, x := range standby.periodsWithoutAcks(loadEnd) {
		if x.Contains(o.switchedAt) {
			return x.To
		}
	}
	return o.switchedAt
}

// observeRecovery schedules the observations of a group from which the RPO and the RTO follow.
func (sm *simulation) observeRecovery(group int, g *consumerGroup) {
	loadEnd, _ := sm.loadAndRunEnd()
	for i := range sm.primaryOutages {
		o := &sm.primaryOutages[i]
		if o.From < loadEnd && slices.Contains(sm.mirrorsToStandby(o), group) {
			k := slices.IndexFunc(g.streams, func(s consumedStream) bool { return s.Stream == &sm.streams[o.primaryStream] })
			g.scheduleAction(o.From, func() {
				gone := g.unprocessedCountsByStream[k]
				o.unreadByGroup[group] = g.unprocessedByStream()[k] - gone.skipped - gone.deleted - gone.superseded
			})
		}
		if groups, from := sm.recoveringGroups(o); from < loadEnd && slices.Contains(groups, group) {
			g.scheduleAction(from, func() { g.noteWhenReadable(from, loadEnd, &o.readableAtByGroup[group]) })
		}
	}
}

// noteWhenReadable stores the first time before until at which the group can read all its partitions.
// It checks at intervals of 1 % of the time since the given start.
func (g *consumerGroup) noteWhenReadable(since, until sim.Time, at *sim.Time) {
	if len(g.blockedPartitions) == 0 {
		*at = g.now
	} else if next := g.now.Add(max(g.now.Sub(since)/100, time.Second)); next < until {
		g.scheduleAction(next, func() { g.noteWhenReadable(since, until, at) })
	}
}

// recoveries returns the RPO and the RTO of each outage of a primary cluster.
func (sm *simulation) recoveries() (all []tally.Recovery) {
	loadEnd, _ := sm.loadAndRunEnd()
	for i := range sm.primaryOutages {
		o := &sm.primaryOutages[i]
		if o.From >= loadEnd {
			continue
		}
		r := tally.Recovery{
			FailedAt: o.From.Sub(0), ProducersResumeAt: sm.writesResumeAt(o).Sub(0), HasFailedOver: o.standbyStream != noIndex && o.switchedAt < loadEnd,
		}
		groups, _ := sm.recoveringGroups(o)
		for _, g := range groups {
			r.HasConsumers, r.ConsumersResumeAt = true, max(r.ConsumersResumeAt, o.readableAtByGroup[g].Sub(0))
		}
		if r.HasFailedOver {
			sm.fillRecoveryPoint(o, &r)
		}
		all = append(all, r)
	}
	return all
}

// fillRecoveryPoint sets the records that the standby lacks: those that had not been mirrored, and
// those that the producer sent to the primary cluster before it failed over.
func (sm *simulation) fillRecoveryPoint(o *primaryOutage, r *tally.Recovery) {
	s := &sm.streams[o.primaryStream]
	if r.HasMirror, r.MissingAckedRecords = len(sm.mirrorsToStandby(o)) > 0, o.mirrorLag; !r.HasMirror {
		r.MissingAckedRecords = s.RecordsBetween(sm.startOfUnmirroredHistory(o), o.From)
	}
	oldest := firstTimeAbove(0, o.From, s.RecordsBetween(0, o.From)-r.MissingAckedRecords, func(at sim.Time) float64 { return s.RecordsBetween(0, at) })
	r.MissingRecords = r.MissingAckedRecords + float64(s.FractionOfProducerRate*sm.producers[s.ProducerIndex].generatedRecords(o.From, o.switchedAt))
	r.MissingPeriod = o.switchedAt.Sub(min(oldest, o.From))
}

// startOfUnmirroredHistory returns the time of the oldest record that a standby without a mirror lacks.
// It leaves out the records that retention has deleted, and those that count for an earlier failover.
func (sm *simulation) startOfUnmirroredHistory(o *primaryOutage) sim.Time {
	retention := sm.spec.Topics[sm.streams[o.primaryStream].TopicIndex].Config.RetentionTime
	start := o.From.Add(-min(retention, o.From.Sub(0)))
	for i := range sm.primaryOutages {
		if earlier := &sm.primaryOutages[i]; earlier.primaryStream == o.primaryStream && earlier.standbyStream != noIndex && earlier.From < o.From {
			start = min(max(start, earlier.switchedAt), o.From)
		}
	}
	return start
}

// computeMirrorLags sets the mirrorLag of each outage, after the groups have been simulated.
func (sm *simulation) computeMirrorLags() error {
	for k := range sm.primaryOutages {
		o := &sm.primaryOutages[k]
		for _, i := range sm.mirrorsToStandby(o) {
			// By Little's law, a group that keeps up is behind by the records of its mean latency.
			behind, err := sm.meanHealthyLatency(i)
			if err != nil {
				return err
			}
			o.mirrorLag = max(o.mirrorLag, o.unreadByGroup[i]+sm.streams[o.primaryStream].RecordsBetween(max(0, o.From.Add(-behind)), o.From))
		}
	}
	return nil
}

// meanHealthyLatency returns a group's mean delivery latency while it keeps up, including its links.
func (sm *simulation) meanHealthyLatency(group int) (time.Duration, error) {
	baselines, err := sm.sampleGroupBaselines(group, sm.groups[group])
	var sum, records float64
	for _, b := range baselines {
		if b.baseline.DeliveryLatency.Count() > 0 {
			sum, records = sum+float64(b.recordCount*b.baseline.DeliveryLatency.Mean()), records+b.recordCount
		}
	}
	return time.Duration(sum/max(1, records)) + sm.groupLinkDelay(&sm.spec.Groups[group]), err
}

// countUnreadLosses counts records as lost if a cluster loses them before a mirror has copied them, or
// before a group has read them. The sampled incident misses this loss, because it has neither a link
// nor a backlog. A cluster that is destroyed loses all of the backlog, and one that returns only the
// truncated part.
func (sm *simulation) countUnreadLosses(counts *tally.Counts) {
	loadEnd, _ := sm.loadAndRunEnd()
	p, destroyed, atRisk := sm.precomputedScenario, newByProducerTopic[float64](sm.spec), newByProducerTopic[float64](sm.spec)
	destroyedByStream := sm.destroyedBacklogs(true)
	for i := range sm.primaryOutages {
		o := &sm.primaryOutages[i]
		if o.From >= loadEnd || !slices.ContainsFunc(sm.mirrorsToStandby(o), func(g int) bool {
			return sm.spec.CrossesLink(&sm.spec.Groups[g]) || o.unreadByGroup[g] >= 1
		}) {
			continue
		}
		s := &sm.streams[o.primaryStream]
		if *atRisk.of(p, s) += o.mirrorLag; sm.isClusterDestroyed(sm.spec.Topics[s.TopicIndex].Cluster, o.switchedAt) {
			destroyedByStream[s] = o.mirrorLag
		}
	}
	for i := range sm.primaryOutages {
		o := &sm.primaryOutages[i]
		if s := &sm.streams[o.primaryStream]; o.From < loadEnd && sm.destroysOnlyCopy(o) {
			destroyedByStream[s] = s.RecordsBetween(sm.startOfUnmirroredHistory(o), o.From)
		}
	}
	unreadByStream := sm.destroyedBacklogs(false)
	for i := range sm.streams {
		s := &sm.streams[i]
		switch lost, isCounted := destroyedByStream[s]; {
		case isCounted: // The records that a mirror has copied survive, even if another group has not read them.
			*destroyed.of(p, s) += lost
		case s.IsRerouted:
			*destroyed.of(p, s) += unreadByStream[s]
		default: // As in the batch model, unread records that are still on a disk remain in flight.
			*atRisk.of(p, s) += unreadByStream[s]
		}
	}
	round := func(topics []float64) []int64 { return roundKeepingSum(topics, func(n *float64) float64 { return *n }) }
	for i, lostInIncidents := range sm.lostWithUnfetchedTruncations() {
		destroyed, atRisk := round(destroyed[i]), round(atRisk[i])
		for k, lost := range round(lostInIncidents) {
			t := &counts.Producers[i].ByTopic[k]
			raiseAckedLoss(t, min(max(destroyed[k], lost, min(atRisk[k], t.Truncated)), t.Acked))
		}
		counts.Producers[i].SumTopics()
	}
}

// raiseAckedLoss counts pending and then delivered records as lost, until the given number are.
func raiseAckedLoss(t *tally.TopicRecords, lost int64) {
	if lost <= t.LostAcked {
		return
	}
	pending := min(lost-t.LostAcked, t.InFlightAtEnd)
	delivered := min(lost-t.LostAcked-pending, t.Delivered)
	t.LostAcked, t.InFlightAtEnd, t.Delivered = t.LostAcked+pending+delivered, t.InFlightAtEnd-pending, t.Delivered-delivered
	t.Truncated = max(t.Truncated, t.LostAcked)
}

// destroysOnlyCopy reports whether a producer fails over from a destroyed cluster in which no mirror
// or other group has read its records.
func (sm *simulation) destroysOnlyCopy(o *primaryOutage) bool {
	cluster := sm.spec.Topics[sm.streams[o.primaryStream].TopicIndex].Cluster
	return o.standbyStream != noIndex && len(sm.groupsOfStream(o.primaryStream)) == 0 && sm.isClusterDestroyed(cluster, o.switchedAt)
}

// destroyedBacklogs returns the records of each record stream that the slowest group never reads
// because their cluster is destroyed: its backlog, and those that were waiting for a fetch across a
// link. It considers either the mirrors or all other groups. Unlike mirrorLag, it also covers
// producers without a standby.
func (sm *simulation) destroyedBacklogs(ofMirrors bool) map[*recordstream.Stream]float64 {
	lost := map[*recordstream.Stream]float64{}
	_, last := sm.loadAndRunEnd()
	for _, g := range sm.groups {
		n := len(g.periodsWithoutFetches)
		if n == 0 || sm.spec.IsMirror(g.spec) != ofMirrors || !sm.isClusterDestroyed(g.spec.Cluster, last) {
			continue
		}
		at := g.periodsWithoutFetches[n-1].From
		for k := range g.streams {
			s := g.streams[k].Stream
			lost[s] = max(lost[s], g.unprocessedCountsByStream[k].pending+s.RecordsBetween(max(0, at.Add(-sm.groupLinkDelay(g.spec))), at))
		}
	}
	return lost
}

// isClusterDestroyed reports whether every broker of a cluster has permanently lost its data by the
// given time.
func (sm *simulation) isClusterDestroyed(cluster int, at sim.Time) bool {
	return !slices.ContainsFunc(sm.cluster.BrokersOf(cluster), func(broker kafka.BrokerID) bool {
		return !slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
			return b.downtime == scenario.Forever && b.at <= at && b.kind.Traits().DestroysData && slices.Contains(b.brokers, broker)
		})
	})
}
