package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// pauseState describes a member whose process is paused.
type pauseState struct {
	since              sim.Time
	wasWaitingForFetch bool // the member had a fetch pending and no records to process
}

// pauseMember records that a member stops consuming its partitions now.
func (g *consumerGroup) pauseMember(member int32) {
	m := &g.members[member]
	m.pause, g.hasDiverged = pauseState{since: g.now, wasWaitingForFetch: g.idleProbability > 0 && m.pollRecords == 0 && g.random.Float64() < g.idleProbability}, true
	for p := range g.partitions {
		if x := &g.partitions[p]; x.owner == member {
			x.unownedSince = min(x.unownedSince, g.now)
		}
	}
}

// resumeMember resumes a paused member in the middle of its poll, with the partitions that it still
// owns. A fetch returns a partition's whole backlog, so the member works through its partitions one
// at a time.
func (g *consumerGroup) resumeMember(member int32) {
	m := &g.members[member]
	pausedFor := g.now.Sub(m.pause.since)
	m.pollStart, m.pollEnd, g.hasDiverged = m.pollStart.Add(pausedFor), m.pollEnd.Add(pausedFor), true
	var waiting []recordRange
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.owner != member || x.blockedSince != sim.Never {
			continue
		}
		x.fetchesToSkip = 0
		g.metrics.recordResume(x, g.now)
		share := g.partitionShare(int32(p), m)
		for _, l := range m.queue.ranges[m.queue.head:] {
			if l.partition == allPartitions {
				l.partition, l.count = int32(p), l.count*share
				waiting = append(waiting, l)
			}
		}
	}
	if len(waiting) > 0 {
		waiting = append(waiting, slices.DeleteFunc(m.queue.ranges[m.queue.head:], func(l recordRange) bool { return l.partition == allPartitions })...)
		m.queue.setRanges(waiting)
	}
	g.membership.Resume(member, g.processStaleFetch(member))
}

// processStaleFetch returns how long a resumed member processes records of partitions that it has
// lost, and counts them as duplicates. A member with a pending fetch receives the response before
// it learns that it was removed from the group, and a Java client reacts to that only between
// polls.
func (g *consumerGroup) processStaleFetch(member int32) time.Duration {
	m, owned := &g.members[member], g.membership.Owned(member)
	if !m.pause.wasWaitingForFetch || len(owned) == 0 || g.partitions[owned[0]].owner == member {
		return 0
	}
	x := &g.partitions[owned[0]]
	records, size := 0.0, 1.0
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == x.topic {
			records, size = records+s.partitionShare(x.number)*s.records(m.pause.since, g.now), max(size, float64(s.recordBytes))
		}
	}
	records = min(records, float64(g.spec.Config.PartitionFetchMax)/size, g.maxPollRecords())
	g.metrics.duplicates[x.topic] += records
	return time.Duration(records * g.secondsPerRecord(m) * float64(time.Second))
}

// idleProbability returns the probability that a member of a group is waiting for a fetch when it
// is paused. It returns 0 if this cannot affect the results.
func (d *simulation) idleProbability(group int) (float64, error) {
	g := &d.spec.Groups[group]
	i := slices.IndexFunc(d.spec.Faults, func(f scenario.Fault) bool {
		hits := f.Target.Kind == scenario.TargetClients || f.Target.Kind == scenario.TargetMember && f.Target.Group == group
		return f.Kind == scenario.ConsumerPause && hits && f.Duration > g.Config.SessionTimeout
	})
	if i < 0 || g.Client != scenario.Java {
		return 0, nil
	}
	topic := g.Topics[0]
	return d.sampler.IdleProbability(d.ctx, topic, group, d.meanPartitionRate(topic, sim.Time(d.spec.Faults[i].At)), d.peakPartitionRate(topic))
}
