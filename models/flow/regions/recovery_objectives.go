package regions

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/standby"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// Recoveries returns the RPO and the RTO of each outage of a primary cluster.
func (st *Stage) Recoveries() (all []tally.Recovery) {
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.Standby.PrimaryOutages() {
		o := &st.Standby.PrimaryOutages()[i]
		if o.From >= loadEnd {
			continue
		}
		r := tally.Recovery{
			FailedAt: o.From.Sub(0), ProducersResumeAt: st.Standby.WritesResumeAt(o).Sub(0),
			HasFailedOver: o.StandbyStream != setup.NoIndex && o.SwitchedAt < loadEnd,
		}
		groups, _ := st.Standby.RecoveringGroups(o)
		for _, g := range groups {
			r.HasConsumers, r.ConsumersResumeAt = true, max(r.ConsumersResumeAt, o.ReadableAtByGroup[g].Sub(0))
		}
		if r.HasFailedOver {
			st.fillRecoveryPoint(o, &r)
		}
		all = append(all, r)
	}
	return all
}

// fillRecoveryPoint sets the records that the standby lacks: those that had not been mirrored, and
// those that the producer sent to the primary cluster before it failed over.
func (st *Stage) fillRecoveryPoint(o *standby.PrimaryOutage, r *tally.Recovery) {
	s := &st.Streams[o.PrimaryStream]
	if r.HasMirror, r.MissingAckedRecords = len(st.Standby.MirrorsToStandby(o)) > 0, o.MirrorLag; !r.HasMirror {
		r.MissingAckedRecords = s.RecordsBetween(st.startOfUnmirroredHistory(o), o.From)
	}
	oldest := rounding.FirstTimeAbove(0, o.From, s.RecordsBetween(0, o.From)-r.MissingAckedRecords, func(at sim.Time) float64 {
		return s.RecordsBetween(0, at)
	})
	r.MissingRecords = r.MissingAckedRecords +
		float64(s.FractionOfProducerRate*st.Producers.All()[s.ProducerIndex].GeneratedRecords(o.From, o.SwitchedAt))
	r.MissingPeriod = o.SwitchedAt.Sub(min(oldest, o.From))
}

// startOfUnmirroredHistory returns the time of the oldest record that a standby without a mirror lacks.
// It leaves out the records that retention has deleted, and those that count for an earlier failover.
func (st *Stage) startOfUnmirroredHistory(o *standby.PrimaryOutage) sim.Time {
	retention := st.Spec.Topics[st.Streams[o.PrimaryStream].TopicIndex].Config.RetentionTime
	start := o.From.Add(-min(retention, o.From.Sub(0)))
	for i := range st.Standby.PrimaryOutages() {
		if earlier := &st.Standby.PrimaryOutages()[i]; earlier.PrimaryStream == o.PrimaryStream &&
			earlier.StandbyStream != setup.NoIndex && earlier.From < o.From {
			start = min(max(start, earlier.SwitchedAt), o.From)
		}
	}
	return start
}

// ComputeMirrorLags sets the MirrorLag of each outage, after the groups have been simulated.
func (st *Stage) ComputeMirrorLags() error {
	for k := range st.Standby.PrimaryOutages() {
		o := &st.Standby.PrimaryOutages()[k]
		for _, i := range st.Standby.MirrorsToStandby(o) {
			// By Little's law, a group that keeps up is behind by the records of its mean latency.
			behind, err := st.meanHealthyLatency(i)
			if err != nil {
				return err
			}
			o.MirrorLag = max(o.MirrorLag,
				o.UnreadByGroup[i]+st.Streams[o.PrimaryStream].RecordsBetween(max(0, o.From.Add(-behind)), o.From))
		}
	}
	return nil
}

// meanHealthyLatency returns a group's mean delivery latency while it keeps up, including its links.
func (st *Stage) meanHealthyLatency(group int) (time.Duration, error) {
	baselines, err := st.Latency.SampleGroupBaselines(group, st.Consumers.Groups()[group])
	var sum, records float64
	for _, b := range baselines {
		if b.Baseline.DeliveryLatency.Count() > 0 {
			sum, records = sum+float64(b.RecordCount*b.Baseline.DeliveryLatency.Mean()), records+b.RecordCount
		}
	}
	return time.Duration(sum/max(1, records)) + st.Latency.GroupLinkDelay(&st.Spec.Groups[group]), err
}

// CountUnreadLosses counts records as lost if a cluster loses them before a mirror has copied them, or
// before a group has read them. The sampled incident misses this loss, because it has neither a link
// nor a backlog. A cluster that is destroyed loses all of the backlog, and one that returns only the
// truncated part.
func (st *Stage) CountUnreadLosses(counts *tally.Counts) {
	loadEnd, _ := st.LoadAndRunEnd()
	p, destroyed, atRisk := st.Scenario, setup.NewByProducerTopic[float64](st.Spec), setup.NewByProducerTopic[float64](st.Spec)
	destroyedByStream := st.destroyedBacklogs(true)
	for i := range st.Standby.PrimaryOutages() {
		o := &st.Standby.PrimaryOutages()[i]
		if o.From >= loadEnd || !slices.ContainsFunc(st.Standby.MirrorsToStandby(o), func(g int) bool {
			return st.Spec.CrossesLink(&st.Spec.Groups[g]) || o.UnreadByGroup[g] >= 1
		}) {
			continue
		}
		s := &st.Streams[o.PrimaryStream]
		if *atRisk.Of(p, s) += o.MirrorLag; st.Faults.IsClusterDestroyed(st.Spec.Topics[s.TopicIndex].Cluster, o.SwitchedAt) {
			destroyedByStream[s] = o.MirrorLag
		}
	}
	for i := range st.Standby.PrimaryOutages() {
		o := &st.Standby.PrimaryOutages()[i]
		if s := &st.Streams[o.PrimaryStream]; o.From < loadEnd && st.destroysOnlyCopy(o) {
			destroyedByStream[s] = s.RecordsBetween(st.startOfUnmirroredHistory(o), o.From)
		}
	}
	unreadByStream := st.destroyedBacklogs(false)
	for i := range st.Streams {
		s := &st.Streams[i]
		switch lost, isCounted := destroyedByStream[s]; {
		case isCounted: // The records that a mirror has copied survive, even if another group has not read them.
			*destroyed.Of(p, s) += lost
		case s.IsRerouted:
			*destroyed.Of(p, s) += unreadByStream[s]
		default: // As in the batch model, unread records that are still on a disk remain in flight.
			*atRisk.Of(p, s) += unreadByStream[s]
		}
	}
	round := func(topics []float64) []int64 {
		return rounding.KeepingSum(topics, func(n *float64) float64 { return *n })
	}
	for i, lostInIncidents := range st.Consumers.LostWithUnfetchedTruncations() {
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
func (st *Stage) destroysOnlyCopy(o *standby.PrimaryOutage) bool {
	cluster := st.Spec.Topics[st.Streams[o.PrimaryStream].TopicIndex].Cluster
	return o.StandbyStream != setup.NoIndex && len(st.Standby.GroupsOfStream(o.PrimaryStream)) == 0 &&
		st.Faults.IsClusterDestroyed(cluster, o.SwitchedAt)
}

// destroyedBacklogs returns the records of each record stream that the slowest group never reads
// because their cluster is destroyed: its backlog, and those that were waiting for a fetch across a
// link. It considers either the mirrors or all other groups. Unlike MirrorLag, it also covers
// producers without a standby.
func (st *Stage) destroyedBacklogs(ofMirrors bool) map[*recordstream.Stream]float64 {
	lost := map[*recordstream.Stream]float64{}
	_, last := st.LoadAndRunEnd()
	for _, g := range st.Consumers.Groups() {
		n := len(g.PeriodsWithoutFetches)
		if n == 0 || st.Spec.IsMirror(g.Spec) != ofMirrors || !st.Faults.IsClusterDestroyed(g.Spec.Cluster, last) {
			continue
		}
		at := g.PeriodsWithoutFetches[n-1].From
		for k := range g.Streams {
			s := g.Streams[k].Stream
			lost[s] = max(lost[s],
				g.UnprocessedCountsByStream[k].Pending+s.RecordsBetween(max(0, at.Add(-st.Latency.GroupLinkDelay(g.Spec))), at))
		}
	}
	return lost
}
