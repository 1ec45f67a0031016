package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// unsentCopies loses the records of a crashed member that has committed their offsets, but not yet
// sent their copies. It is nil unless the group forwards its records and commits before it
// processes them.
type unsentCopies struct {
	stallsByStream [][]effects.StreamStall // of the copies of each of the group's streams
	lostUntil      []sim.Time              // by partition: the end of the latest loss
	random         rng.Stream
}

func (st *Stage) newUnsentCopies(g *group) *unsentCopies {
	if g.spec.Forward == nil || g.commitTiming != scenario.CommitBeforeProcessing || g.spec.State != nil {
		return nil
	}
	u := &unsentCopies{
		stallsByStream: make([][]effects.StreamStall, len(g.streams)), lostUntil: make([]sim.Time, len(g.partitions)),
		random: rng.New(st.Seed, "group/"+g.spec.Name, "unsent copies"),
	}
	streams := st.StreamsOfGroup(g.index)
	for _, x := range st.Effects.ForwardingStallsOf(g.index) {
		k := slices.Index(streams, st.Streams[x.StreamIndex].SourceStreamIndex)
		u.stallsByStream[k] = append(u.stallsByStream[k], x)
	}
	return u
}

// loseAtCrash drops the records of a partition whose copies waited for their batch or for a stalled partition when its
// owner crashed. The owner had consumed the partition until consumedUntil.
func (u *unsentCopies) loseAtCrash(g *group, v *rebalance.OwnershipChange, consumedUntil sim.Time) {
	if u == nil || g.membership.Members[v.Member].Up || v.CommitAt != sim.Never ||
		int(v.Partition) >= len(u.lostUntil) {
		return
	}
	x := &g.partitions[v.Partition]
	m := &g.members[v.Member]
	unsent := g.spec.Processing.Time + u.random.UniformDuration(0, g.unsentTime(v.At))
	lost := backlog.Range{From: max(0, v.At.Add(-unsent)), To: v.At, Partition: v.Partition}
	if m.pollRecordCount == 0 { // Otherwise returnInFlightRecords loses the poll.
		lost.Count = g.partitionArrivals(x, timespan.Span{From: lost.From, To: consumedUntil})
	}
	for k, stalls := range u.stallsByStream {
		for i := range stalls {
			s := &g.streams[k]
			stall := &stalls[i]
			from := max(stall.From, u.lostUntil[v.Partition])
			to := min(stall.StallsNewRecordsUntil, consumedUntil)
			if s.groupTopicIndex == x.topicIndex && stall.Contains(v.At) && from < to {
				lost.Count += float64(stall.RecordFraction * s.currentFractionOfPartition(x.partitionNumber) *
					s.unabortedRecordsBetween(from, to))
				lost.From = min(lost.From, from)
			}
		}
	}
	u.lostUntil[v.Partition] = consumedUntil
	lost.Count = math.Floor(lost.Count + u.random.Float64()) // It is usually a fraction of a record.
	g.dropRecords(&lost, m, anyTopic, way.OfEarlyCommit(g.spec))
}

// MeanUnsentTime returns the mean age of a forwarding group's open batches at a random moment. It is 0 for an
// exactly-once group, whose sampled latency lasts until the commit.
func (o Outcome) MeanUnsentTime(at sim.Time) time.Duration {
	if o.Spec.Forward == nil || o.Spec.Delivery == scenario.ExactlyOnce {
		return 0
	}
	return o.group.unsentTime(at) / 2
}

// unsentTime returns for how long a forwarding group's producers keep a batch open: for linger.ms, or until it is full.
func (g *group) unsentTime(at sim.Time) time.Duration {
	// The sticky partitioner fills one batch at a time.
	w := g.spec.Writer
	openBatches := max(g.spec.Members, g.keyedOutputPartitions)
	bytesPerSecond := g.meanRecordBytes * g.recordsBetween(0, at) / max(at.Sub(0).Seconds(), backlog.Epsilon)
	fillSeconds := float64(w.Config.BatchSize) * float64(openBatches) / max(bytesPerSecond, backlog.Epsilon)
	return timespan.Scale(time.Second, min(w.Config.Linger.Seconds(), fillSeconds))
}
