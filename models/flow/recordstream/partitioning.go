package recordstream

import (
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/sim"
)

// A Partitioning holds how a record stream's records are divided among the partitions of a
// topic that gains partitions. Each producer instance starts to use the new partitions when it
// next refreshes its metadata.
type Partitioning struct {
	steps        []PartitioningStep // sorted by time; the first one starts before the run
	current      []float64          // the stream's recordFractionByPartition, which SetToTime overwrites
	currentIndex int                // index of the step that current holds
}

// A PartitioningStep is the share of the records that each partition receives from some time on.
type PartitioningStep struct {
	From      sim.Time
	Fractions []float64
}

// stepIndexAt returns the index of the step that applies at the given time.
func (h *Partitioning) stepIndexAt(at sim.Time) int {
	return max(0, sort.Search(len(h.steps), func(i int) bool { return h.steps[i].From > at })-1)
}

// Steps returns the partition shares in the order of their times. The first step starts before the run.
func (h *Partitioning) Steps() []PartitioningStep { return h.steps }

// SetToTime sets the stream's current partition shares to those of the given time.
func (h *Partitioning) SetToTime(at sim.Time) {
	if i := h.stepIndexAt(at); i != h.currentIndex {
		h.currentIndex = i
		copy(h.current, h.steps[i].Fractions)
	}
}

// PartitionCount returns the number of partitions of the stream's topic, including added ones.
func (s *Stream) PartitionCount() int { return s.partitionCount }

// PartitionFractions returns the current fraction of the records that goes to each partition, or nil if
// they are spread evenly.
func (s *Stream) PartitionFractions() []float64 { return s.recordFractionByPartition }

// Partitioning returns how the partition shares change, or nil unless the topic gains partitions.
func (s *Stream) Partitioning() *Partitioning { return s.partitioning }

// RecordFractionOfPartition returns the fraction of the record stream that goes to a partition.
func (s *Stream) RecordFractionOfPartition(partition int) float64 {
	if s.recordFractionByPartition == nil {
		return 1 / float64(s.partitionCount)
	}
	return s.recordFractionByPartition[partition]
}

// FractionAt returns the fraction of the stream that goes to a partition at the given time.
func (s *Stream) FractionAt(partition int, at sim.Time) float64 {
	if h := s.partitioning; h != nil {
		return h.steps[h.stepIndexAt(at)].Fractions[partition]
	}
	return s.RecordFractionOfPartition(partition)
}

// RecordsInPartition returns how many records the record stream has written to a partition by the
// given time.
func (s *Stream) RecordsInPartition(partition int, until sim.Time) (records float64) {
	if s.partitioning == nil {
		return s.RecordFractionOfPartition(partition) * s.RecordsBetween(0, until)
	}
	for _, step := range slices.Backward(s.partitioning.steps) {
		if from := max(step.From, 0); from < until {
			records += float64(step.Fractions[partition] * s.RecordsBetween(from, until))
			until = from
		}
	}
	return records
}

// A PartitionAddition describes how the writers of a stream react to one add_partitions fault.
type PartitionAddition struct {
	Fractions      []float64  // share of each final partition, once all writers know the added ones
	DiscoveryTimes []sim.Time // when each writer discovers the added partitions, in ascending order
}

// AddPartitions gives the stream a history of partition shares, and returns it. initial holds the share
// of each final partition before the first addition.
func (s *Stream) AddPartitions(initial []float64, additions []PartitionAddition) *Partitioning {
	h := &Partitioning{steps: []PartitioningStep{{-1, initial}}, current: slices.Clone(initial)}
	var changes []PartitioningStep // the fractions of these steps are differences
	before := initial
	for _, x := range additions {
		changes = append(changes, partitioningChanges(x.DiscoveryTimes, before, x.Fractions)...)
		before = x.Fractions
	}
	sort.SliceStable(changes, func(a, b int) bool { return changes[a].From < changes[b].From })
	for _, change := range changes {
		for p, share := range h.steps[len(h.steps)-1].Fractions {
			change.Fractions[p] = max(0, change.Fractions[p]+share)
		}
		h.steps = append(h.steps, change)
	}
	s.partitioning = h
	s.recordFractionByPartition = h.current
	s.partitionCount = len(h.current)
	return h
}

// maxDiscoverySteps limits the number of steps in which a producer's instances discover new
// partitions. Instances that share a step discover them at their mean time.
const maxDiscoverySteps = 16

// partitioningChanges returns the steps in which partition shares change from before to after, when
// the instances of a producer change over at the given sorted times. Each step holds differences.
func partitioningChanges(times []sim.Time, before, after []float64) (changes []PartitioningStep) {
	known := slices.DeleteFunc(slices.Clone(times), func(at sim.Time) bool { return at == sim.Never })
	for chunk := range slices.Chunk(known, 1+len(known)/(maxDiscoverySteps+1)) {
		change := PartitioningStep{chunk[0], make([]float64, len(after))}
		for _, at := range chunk {
			change.From += (at - chunk[0]) / sim.Time(len(chunk))
		}
		for p := range after {
			change.Fractions[p] = (after[p] - before[p]) * float64(len(chunk)) / float64(len(times))
		}
		changes = append(changes, change)
	}
	return changes
}
