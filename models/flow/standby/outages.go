package standby

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A PrimaryOutage is a period in which the primary cluster acknowledges none of the records of a
// record stream that can move to a standby. It determines the RPO and the RTO.
type PrimaryOutage struct {
	timespan.Span
	PrimaryStream int
	StandbyStream int      // NoIndex if the producer does not fail over
	SwitchedAt    sim.Time // when the producer fails over, or else when the primary cluster recovers
	// ReadableAtByGroup holds the time from which each group could read new records.
	ReadableAtByGroup []sim.Time
}

// findPrimaryOutages returns the outages of the producers' primary clusters, before any failover.
func (st *Stage) findPrimaryOutages(buffers []*producers.Buffer) (outages []PrimaryOutage) {
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.Streams {
		if s := &st.Streams[i]; s.SourceStreamIndex == i && s.IsRerouted {
			for _, x := range buffers[s.ProducerIndex].PeriodsWithoutAcks(loadEnd) {
				outages = append(outages, PrimaryOutage{
					Span: x, PrimaryStream: i, StandbyStream: setup.NoIndex, SwitchedAt: x.To,
					ReadableAtByGroup: slices.Repeat([]sim.Time{sim.Never}, len(st.Spec.Groups)),
				})
			}
		}
	}
	return outages
}

// findSwitchTimes sets the time at which the producer of each outage moves to another cluster. It
// drops the outages that begin while the producer is already there.
func (st *Stage) findSwitchTimes(outages []PrimaryOutage) []PrimaryOutage {
	for i := range outages {
		o := &outages[i]
		for k := range st.Streams {
			s := &st.Streams[k]
			if k == o.PrimaryStream || s.SourceStreamIndex != o.PrimaryStream ||
				s.ForwardingGroupIndex != setup.NoIndex {
				continue
			}
			active := timespan.Intersect([]timespan.Span{o.Span}, s.ActivePeriods)
			if len(active) > 0 && active[0].From < o.SwitchedAt {
				o.StandbyStream = k
				o.SwitchedAt = active[0].From
			}
		}
	}
	return slices.DeleteFunc(outages, func(o PrimaryOutage) bool {
		return o.From > 0 && !st.Streams[o.PrimaryStream].IsActiveAt(o.From-1)
	})
}

// NoteReadable records when a recovering group could read all its partitions.
func (o *PrimaryOutage) NoteReadable(group int, at sim.Time) { o.ReadableAtByGroup[group] = at }

// MirrorsToStandby returns the groups that forward the primary topic to the standby's cluster, either
// directly or through other clusters.
func (st *Stage) MirrorsToStandby(o *PrimaryOutage) []int {
	if o.StandbyStream == setup.NoIndex {
		return nil
	}
	return st.GroupsForwardingTo(st.Spec.Topics[st.Streams[o.StandbyStream].TopicIndex].Cluster, o.PrimaryStream)
}

// LeadsToStandby reports whether a group in the primary cluster is on a route from the primary
// topic to the standby's cluster.
func (st *Stage) LeadsToStandby(o *PrimaryOutage, group int) bool {
	g := &st.Spec.Groups[group]
	topic := st.Streams[o.PrimaryStream].TopicIndex
	return o.StandbyStream != setup.NoIndex && g.Cluster == st.Spec.Topics[topic].Cluster &&
		st.ForwardsTo(group, st.Spec.Topics[st.Streams[o.StandbyStream].TopicIndex].Cluster) &&
		slices.ContainsFunc(st.Spec.TopicsReachedFrom(topic), func(t int) bool { return slices.Contains(g.Topics, t) })
}

// GroupsOfStream returns the groups that consume the topic of a record stream.
func (st *Stage) GroupsOfStream(stream int) (groups []int) {
	for g := range st.GroupsConsuming(st.Streams[stream].TopicIndex, 0) {
		groups = append(groups, g)
	}
	return groups
}

// RecoveringGroups returns the groups that process new records after an outage, including those
// downstream in the same cluster, and the earliest time at which they can. If the standby has no
// consumers, they wait for the primary cluster.
func (st *Stage) RecoveringGroups(o *PrimaryOutage) (groups []int, from sim.Time) {
	isElsewhere := func(g int) bool { // A group that moves before the outage ends recovers on its standby.
		if x := st.StandbyGroups.WithIndex(g); x != nil {
			return sim.Time(x.StopAt) >= o.To
		}
		x := st.StandbyGroups.Replacing(g)
		return x != nil && sim.Time(x.StopAt) < o.To
	}
	groupsOf := func(stream int) []int {
		all := slices.DeleteFunc(st.GroupsOfStream(stream), isElsewhere)
		if len(all) == 0 {
			return nil
		}
		for _, t := range st.Spec.LocalTopicsAfter(st.Streams[stream].TopicIndex) {
			for g := range st.GroupsConsuming(t, 0) {
				if !isElsewhere(g) && !st.Spec.IsMirror(&st.Spec.Groups[g]) {
					all = append(all, g)
				}
			}
		}
		return all
	}
	if o.StandbyStream != setup.NoIndex {
		groups = groupsOf(o.StandbyStream)
		if len(groups) > 0 {
			return groups, st.WritesResumeAt(o)
		}
	}
	return groupsOf(o.PrimaryStream), o.To
}

// WritesResumeAt returns when new records are acknowledged again. The standby may be down as well.
func (st *Stage) WritesResumeAt(o *PrimaryOutage) sim.Time {
	var stalls producers.WriteStalls
	for _, x := range st.Effects.WriteStalls() {
		if x.StreamIndex == o.StandbyStream {
			stalls.Add(&x, 1)
		}
	}
	s := &st.Streams[o.PrimaryStream]
	standby := producers.NewBuffer(&st.Spec.Producers[s.ProducerIndex], s.RateCurve(), stalls)
	loadEnd, _ := st.LoadAndRunEnd()
	for _, x := range standby.PeriodsWithoutAcks(loadEnd) {
		if x.Contains(o.SwitchedAt) {
			return x.To
		}
	}
	return o.SwitchedAt
}
