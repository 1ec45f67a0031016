package consumers

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A changelogReader derives the duration of a group's state restores from its changelog topic, and
// records their traffic. The traffic is spread evenly over the brokers that lead the changelog. It is
// nil for a state of fixed size.
type changelogReader struct {
	stage     *Stage
	topic     int
	updatedAt sim.Time
	leaders   []kafka.BrokerID
	perLeader load.Traffic // traffic of one restoring member
	loads     []load.Extra
}

// attachChangelog lets a group restore its state from a topic.
func (st *Stage) attachChangelog(g *Group) {
	if g.Spec.State == nil || g.Spec.State.Changelog == nil {
		return
	}
	r := &changelogReader{stage: st, topic: *g.Spec.State.Changelog, updatedAt: sim.Never}
	for _, replicas := range st.Cluster.Placement()[st.Cluster.FirstPartition(r.topic):][:st.Spec.Topics[r.topic].Partitions] {
		if !slices.Contains(r.leaders, replicas[0]) {
			r.leaders = append(r.leaders, replicas[0])
		}
	}
	g.changelog = r
}

// updateRestoreTime sets the time to restore one partition, from the current size of the changelog and
// the bandwidth that its leaders have to spare.
func (r *changelogReader) updateRestoreTime(g *Group) {
	if r == nil || r.updatedAt == g.Now {
		return
	}
	sm, bytes, writeRate := r.stage, 0.0, 0.0
	sizes, rates := sm.Disks.LogSizesIncludingPriorData(g.Now), sm.PartitionWriteRates(g.Now)
	for n := range sm.Spec.Topics[r.topic].Partitions {
		p := sm.Cluster.FirstPartition(r.topic) + n
		bytes, writeRate = bytes+sizes[p], writeRate+rates[p]
	}
	mean, leaders := sm.Load.MeanLoadOf(r.leaders[0]), float64(len(r.leaders))
	h, regular := mean.Hardware, mean.TrafficAt(g.Now, len(mean.Brokers))
	uncached := max(0, 1-float64(h.PageCache)*writeRate/max(1, regular.DiskWrite)/max(1, bytes))
	const minShare = 0.1 // assumed share of a resource that the regular traffic saturates
	spare := float64(h.NetworkBase) * max(minShare, 1-regular.NetworkOut/float64(h.NetworkBase))
	if uncached > 0 {
		spare = min(spare, float64(h.DiskRead)*max(minShare, 1-regular.DiskWrite/float64(h.DiskWrite))/uncached)
	}
	rate, t := min(float64(g.Spec.State.Restore), spare*leaders/float64(g.restoringMemberCount())), g.stateTracker
	r.updatedAt, r.perLeader = g.Now, load.Traffic{NetworkOut: rate / leaders, DiskRead: uncached * rate / leaders}
	if t.restoreTime = timespan.Scale(time.Second, bytes/float64(len(g.Partitions))/rate); t.taskStores != nil {
		t.taskStores.fullRestoreTime = t.restoreTime
	}
}

// restoringMemberCount returns how many members gain a partition without its state in the current
// rebalance. Kafka Streams needs the restore time before it assigns tasks, so all its members count.
func (g *Group) restoringMemberCount() int {
	members := map[int32]bool{}
	for _, c := range g.Membership.OwnershipChanges {
		if c.IsAssignment && !g.Spec.UsesWarmupReplicas() && g.stateTracker.stateHolderByPartition[c.Partition].member != c.Member {
			members[c.Member] = true
		}
	}
	return cmp.Or(len(members), max(1, min(g.desiredMemberCount(), len(g.Partitions))))
}

// addRestore records that a member reads the changelog for the given time.
func (r *changelogReader) addRestore(from sim.Time, duration time.Duration) {
	if r == nil || duration <= 0 {
		return
	}
	for i := len(r.loads) - 1; i >= 0; i-- {
		if l := &r.loads[i]; l.To == from && l.UniformTraffic == r.perLeader {
			l.To = from.Add(duration)
			return
		}
	}
	r.loads = append(r.loads, load.Extra{
		Span: timespan.Span{
			From: from, To: from.Add(duration),
		}, Brokers: r.leaders, UniformTraffic: r.perLeader, UsesSpareCapacity: true,
	})
}

// cancelRestores ends all recorded restores at the given time, so that they can be planned again.
func (r *changelogReader) cancelRestores(at sim.Time) {
	if r == nil {
		return
	}
	r.loads = slices.DeleteFunc(r.loads, func(l load.Extra) bool { return l.From >= at })
	for i := range r.loads {
		r.loads[i].To = min(r.loads[i].To, at)
	}
}

// addLoadsToBrokers adds the traffic of all restores to the run.
func (r *changelogReader) addLoadsToBrokers() {
	if r != nil {
		r.stage.Load.AddExtra(r.loads...)
	}
}

// longestRestore returns the longest time that a member reads the changelog without a break, even if
// the run ends first.
func (r *changelogReader) longestRestore() (longest time.Duration) {
	if r == nil {
		return 0
	}
	for i := range r.loads {
		longest = max(longest, r.loads[i].To.Sub(r.loads[i].From))
	}
	return longest
}
