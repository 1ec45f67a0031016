package regions

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// countUnreadLosses counts records as lost if a cluster loses them before a mirror has copied them, or
// before a group has read them. The sampled incident misses this loss, because it has neither a link
// nor a backlog. A cluster that is destroyed loses all of the backlog, and one that returns only the
// truncated part.
func (st *Stage) countUnreadLosses(counts *tally.Counts) {
	loadEnd, _ := st.LoadAndRunEnd()
	p := st.Scenario
	destroyed := setup.NewByProducerTopic[float64](st.Spec)
	atRisk := setup.NewByProducerTopic[float64](st.Spec)
	destroyedByStream := st.destroyedBacklogs(true)
	for _, o := range st.outages {
		if !st.exposesMirrorLag(o) {
			continue
		}
		s := &st.Streams[o.PrimaryStream]
		if st.Faults.IsClusterDestroyed(st.Spec.Topics[s.TopicIndex].Cluster, o.SwitchedAt) {
			destroyedByStream[s] = o.mirrorLag
		} else {
			*atRisk.Of(p, s) += o.mirrorLag
		}
	}
	for _, o := range st.outages {
		s := &st.Streams[o.PrimaryStream]
		if o.From < loadEnd && st.destroysOnlyCopy(o) {
			destroyedByStream[s] = s.RecordsBetween(st.startOfUnmirroredHistory(o), o.From)
		}
	}
	unreadByStream := st.destroyedBacklogs(false)
	destroyedWays := setup.NewByProducerTopic[way.Counts](st.Spec)
	unfetched := st.Effects.LostWithUnfetchedTruncations()
	for i := range st.Streams {
		s := &st.Streams[i]
		*unfetched.Of(p, s) = st.Unreplaced(s, *unfetched.Of(p, s))
		st.limitToUnprocessed(destroyedByStream, s, unreadByStream[s])
		switch lost, isCounted := destroyedByStream[s]; {
		case isCounted: // The records that a mirror has copied survive, even if another group has not read them.
			lost = st.Unreplaced(s, lost)
			*destroyed.Of(p, s) += lost
			destroyedWays.Of(p, s).Add(st.destructionOf(s, way.NotMirrored, lost))
		case s.IsRerouted:
			*destroyed.Of(p, s) += unreadByStream[s]
			destroyedWays.Of(p, s).Add(st.destructionOf(s, way.UnreadInLostCluster, unreadByStream[s]))
		default: // As in the batch model, unread records that are still on a disk remain in flight.
			*atRisk.Of(p, s) += unreadByStream[s]
		}
	}
	st.addUnmirroredAtWipes(atRisk, destroyedByStream)
	round := func(topics []float64) []int64 {
		return rounding.KeepingSum(topics, func(n *float64) float64 { return *n })
	}
	for i, lostInIncidents := range unfetched {
		destroyed, atRisk := round(destroyed[i]), round(atRisk[i])
		for k, lost := range round(lostInIncidents) {
			t := &counts.Producers[i].ByTopic[k]
			ways := t.Ways.Truncated
			if destroyed[k] > 0 { // The records that a destroyed cluster truncates unread are the same ones.
				ways = destroyedWays[i][k]
			}
			raiseAckedLoss(t, min(max(destroyed[k], lost, min(atRisk[k], t.Truncated)), t.Acked), ways)
		}
		counts.Producers[i].SumTopics()
	}
}

// addUnmirroredAtWipes adds the records that were waiting for a mirror's fetch across a link when
// their cluster lost all its disks. It skips the streams that are already counted, as destroyed or
// in an outage of a primary cluster.
func (st *Stage) addUnmirroredAtWipes(
	atRisk setup.ByProducerTopic[float64],
	destroyed map[*recordstream.Stream]float64,
) {
	if len(st.Spec.Links) == 0 {
		return
	}
	wipes := make([][]sim.Time, len(st.Spec.Clusters))
	for c := range wipes {
		wipes[c] = st.Faults.WipeTimes(c)
	}
	for i := range st.Streams {
		s := &st.Streams[i]
		_, isDestroyed := destroyed[s]
		if isDestroyed || slices.ContainsFunc(st.outages, func(o outage) bool {
			return o.PrimaryStream == i && st.exposesMirrorLag(o)
		}) {
			continue
		}
		for _, at := range wipes[st.Spec.Topics[s.TopicIndex].Cluster] {
			*atRisk.Of(st.Scenario, s) += st.recordsInFlightToMirrors(i, at)
		}
	}
}

// recordsInFlightToMirrors returns the highest unsampledRecordsInFlight of the mirrors that read a stream, or 0.
func (st *Stage) recordsInFlightToMirrors(stream int, at sim.Time) (records float64) {
	for _, g := range st.Standby.GroupsOfStream(stream) {
		if st.Spec.IsMirror(&st.Spec.Groups[g]) {
			records = max(records, st.unsampledRecordsInFlight(g, &st.Streams[stream], at))
		}
	}
	return records
}

// limitToUnprocessed corrects the destroyed records of a stream whose groups fail over: they lose those that were
// neither mirrored nor processed. unreadByOthers is the backlog of the groups that stay.
func (st *Stage) limitToUnprocessed(
	destroyed map[*recordstream.Stream]float64,
	s *recordstream.Stream,
	unreadByOthers float64,
) {
	unread, hasFailover := st.unreadAtFailover[s]
	switch unmirrored, isMirrored := destroyed[s]; {
	case !hasFailover:
	case !isMirrored:
		destroyed[s] = max(unread, unreadByOthers)
	case st.IsMirroredOnlyForFailover(s.TopicIndex):
		destroyed[s] = min(unmirrored, max(unread, unreadByOthers))
	}
}

// raiseAckedLoss counts pending and then delivered records as lost, until the given number are. The
// additional losses have the proportions of ways.
func raiseAckedLoss(t *tally.TopicRecords, lost int64, ways way.Counts) {
	if lost <= t.LostAcked {
		return
	}
	pending := min(lost-t.LostAcked, t.InFlightAtEnd)
	delivered := min(lost-t.LostAcked-pending, t.Delivered)
	t.LostAcked = t.LostAcked + pending + delivered
	t.InFlightAtEnd -= pending
	t.Delivered -= delivered
	t.Ways.LostAcked.Merge(ways.ScaledTo(float64(pending + delivered)))
	if len(ways) == 0 { // Only rounding has raised the loss.
		ways = t.Ways.LostAcked
	}
	t.Ways.Truncated.Merge(ways.ScaledTo(float64(t.LostAcked - t.Truncated)))
	t.Truncated = max(t.Truncated, t.LostAcked)
}

// destructionOf returns the count of records that are lost when the cluster of a stream loses its last broker.
func (st *Stage) destructionOf(s *recordstream.Stream, how way.Way, records float64) way.Count {
	count := way.Count{Way: how, Records: records}
	for i := 0; records > 0 && i < len(st.Faults.BrokerFaults()); i++ {
		b := &st.Faults.BrokerFaults()[i]
		if b.Kind.Traits().DestroysData && st.Faults.IsClusterDestroyed(st.Spec.Topics[s.TopicIndex].Cluster, b.At) {
			count.First = b.At.Sub(0)
			break
		}
	}
	return count
}

// destroysOnlyCopy reports whether a producer fails over from a destroyed cluster in which no mirror
// or other group has read its records.
func (st *Stage) destroysOnlyCopy(o outage) bool {
	cluster := st.Spec.Topics[st.Streams[o.PrimaryStream].TopicIndex].Cluster
	return o.StandbyStream != setup.NoIndex && len(st.Standby.GroupsOfStream(o.PrimaryStream)) == 0 &&
		st.Faults.IsClusterDestroyed(cluster, o.SwitchedAt)
}

// destroyedBacklogs returns the records of each record stream that the slowest group never reads
// because their cluster is destroyed: its backlog, and those that were waiting for a fetch across a
// link. It considers either the mirrors or all other groups. Unlike mirrorLag, it also covers
// producers without a standby.
func (st *Stage) destroyedBacklogs(ofMirrors bool) map[*recordstream.Stream]float64 {
	lost := map[*recordstream.Stream]float64{}
	for _, g := range st.Consumers.Outcomes() {
		if _, hasOutage := g.LastFetchOutageStart(); !hasOutage || st.Spec.IsMirror(g.Spec) != ofMirrors {
			continue
		}
		for _, s := range g.Streams() {
			if records, isDestroyed := st.destroyedBacklog(g, &s); isDestroyed {
				lost[s.Stream] = max(lost[s.Stream], records)
			}
		}
	}
	return lost
}

// destroyedBacklog returns the part of destroyedBacklogs that belongs to one group and stream.
func (st *Stage) destroyedBacklog(g consumers.Outcome, s *consumers.StreamOutcome) (records float64, isDestroyed bool) {
	_, last := st.LoadAndRunEnd()
	at, hasOutage := g.LastFetchOutageStart()
	if !hasOutage || !st.Faults.IsClusterDestroyed(st.Spec.Topics[s.TopicIndex].Cluster, last) {
		return 0, false
	}
	return s.Pending + st.unsampledRecordsInFlight(g.Index, s.Stream, at), true
}

// UnreadAtFailure returns the records of a stream that a group had not read when their cluster failed. They are lost
// to the group as far as the cluster has truncated them.
func (st *Stage) UnreadAtFailure(g consumers.Outcome, s *consumers.StreamOutcome) float64 {
	if unread, isDestroyed := st.unreadAtFailover[s.Stream]; isDestroyed && g.UnreadAfterFailover() != nil {
		return unread
	}
	lag := 0.0
	for _, o := range st.outages {
		if &st.Streams[o.PrimaryStream] == s.Stream && st.exposesMirrorLag(o) &&
			slices.Contains(st.Standby.MirrorsToStandby(o.PrimaryOutage), g.Index) {
			lag += o.mirrorLag
		}
	}
	if lag > 0 {
		return lag
	}
	records, _ := st.destroyedBacklog(g, s)
	return records
}

// exposesMirrorLag reports whether an outage finds the mirrors further behind than the groups of a sampled incident.
func (st *Stage) exposesMirrorLag(o outage) bool {
	loadEnd, _ := st.LoadAndRunEnd()
	return o.From < loadEnd && slices.ContainsFunc(st.Standby.MirrorsToStandby(o.PrimaryOutage), func(g int) bool {
		return st.Spec.CrossesLink(&st.Spec.Groups[g]) ||
			st.Consumers.Outcome(g).UnreadAt(o.From, &st.Streams[o.PrimaryStream]) >= 1
	})
}
