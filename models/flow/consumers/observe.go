package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// An Observer samples the state of a group while it is simulated.
type Observer interface {
	// ObserveUntil takes the samples that are due by until. age is that of the oldest waiting record.
	ObserveUntil(until sim.Time, age time.Duration)
}

// Observe sets the function that creates the observer of each group.
func (st *Stage) Observe(newObserver func(group int, v *View) Observer) {
	st.newObserver = newObserver
}

// A View gives an Observer read-only access to the current state of its group.
type View struct {
	group *Group

	// These buffers are reused by each call of Offsets.
	offsets                    []PartitionOffsets
	secondsSinceCommitByMember []float64
	arrivedByStream            []float64
	ratesByStream              []float64
}

func newView(g *Group) *View {
	return &View{
		group: g, secondsSinceCommitByMember: make([]float64, len(g.Members)),
		arrivedByStream: make([]float64, len(g.Streams)), ratesByStream: make([]float64, len(g.Streams)),
	}
}

// A TopicPartition identifies a partition by the index of its topic in the scenario and by its number.
type TopicPartition struct{ Topic, Number int }

// Partitions returns the partitions of all the group's topics.
func (v *View) Partitions() []TopicPartition {
	g := v.group
	all := make([]TopicPartition, len(g.Partitions))
	for p := range all {
		all[p] = TopicPartition{g.Spec.Topics[g.Partitions[p].TopicIndex], g.Partitions[p].PartitionNumber}
	}
	return all
}

// MemberCount returns the number of members that the coordinator knows.
func (v *View) MemberCount() int { return v.group.Membership.Size() }

// A StepSummary describes a group in the step that is being observed.
type StepSummary struct {
	Start             sim.Time
	Lag               float64 // records, at the end of the step
	LaggingMembers    int
	BlockedPartitions int
	IsRebalancing     bool
	Skipped, Deleted  float64 // records that the group has skipped or lost to retention since the start of the run
}

// Step returns a summary of the current step.
func (v *View) Step() StepSummary {
	g := v.group
	s := StepSummary{
		Start: g.Now, Lag: g.Metrics.PreviousStepLag.LagRecords, LaggingMembers: len(g.LaggingMembers),
		BlockedPartitions: len(g.BlockedPartitions), IsRebalancing: g.RebalanceProgressAt != sim.Never,
	}
	for _, n := range g.UnprocessedCountsByStream {
		s.Skipped, s.Deleted = s.Skipped+n.Skipped, s.Deleted+n.Deleted
	}
	return s
}

// PartitionOffsets holds the estimated offsets of one partition. They are not rounded.
type PartitionOffsets struct {
	Committed, LogEnd float64
	BlockedSince      sim.Time // when consumption and commits stopped; Never while the partition is being consumed
}

// Offsets returns the offsets of each of Partitions at a time in the current step. Backlogs are taken from the
// end of the step. The result is valid until the next call.
func (v *View) Offsets(at, stepEnd sim.Time) []PartitionOffsets {
	g := v.group
	for i := range g.Members {
		v.secondsSinceCommitByMember[i] = at.Sub(g.Members[i].LastCommitTime(g, at)).Seconds()
	}
	for k := range g.Streams {
		v.arrivedByStream[k], v.ratesByStream[k] = g.Streams[k].UnabortedRecordsBetween(0, at), g.Streams[k].UnabortedRateAt(at)
	}
	v.offsets = v.offsets[:0]
	for p := range g.Partitions {
		x := &g.Partitions[p]
		behind, hasBacklog := g.PartitionBacklog(int32(p), stepEnd)
		end, offset := 0.0, -behind
		for k := range g.Streams {
			s := &g.Streams[k]
			if s.GroupTopicIndex != x.TopicIndex {
				continue
			}
			share := s.CurrentFractionOfPartition(x.PartitionNumber)
			if s.Partitioning() != nil { // Correct for the partition's earlier shares.
				earlier := (1-s.AbortedFraction)*s.RecordsInPartition(x.PartitionNumber, at) - share*v.arrivedByStream[k]
				end, offset = end+earlier, offset+earlier
			}
			if end += share * v.arrivedByStream[k]; hasBacklog {
				offset += share * s.UnabortedRecordsBetween(0, stepEnd)
			} else {
				offset += share * (v.arrivedByStream[k] - v.ratesByStream[k]*v.secondsSinceCommitByMember[x.OwnerIndex])
			}
		}
		v.offsets = append(v.offsets, PartitionOffsets{Committed: offset, LogEnd: end, BlockedSince: x.BlockedSince})
	}
	return v.offsets
}
