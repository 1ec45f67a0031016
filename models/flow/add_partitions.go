package flow

import (
	"slices"
	"sort"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A partitioningHistory holds how a record stream's records are divided among the partitions of a
// topic that gains partitions. Each producer instance starts to use the new partitions when it
// next refreshes its metadata.
type partitioningHistory struct {
	steps        []partitioningStep // sorted by time; the first one starts before the run
	current      []float64          // the stream's recordFractionByPartition, which setToTime overwrites
	currentIndex int                // index of the step that current holds
}

// A partitioningStep is the share of the records that each partition receives from some time on.
type partitioningStep struct {
	from      sim.Time
	fractions []float64
}

// stepIndexAt returns the index of the step that applies at the given time.
func (h *partitioningHistory) stepIndexAt(at sim.Time) int {
	return max(0, sort.Search(len(h.steps), func(i int) bool { return h.steps[i].from > at })-1)
}

func (h *partitioningHistory) setToTime(at sim.Time) {
	if i := h.stepIndexAt(at); i != h.currentIndex {
		h.currentIndex = i
		copy(h.current, h.steps[i].fractions)
	}
}

// recordsInPartition returns how many records the record stream has written to a partition by the
// given time.
func (s *recordStream) recordsInPartition(partition int, until sim.Time) (records float64) {
	if s.partitioning == nil {
		return s.recordFractionOfPartition(partition) * s.recordsBetween(0, until)
	}
	for _, step := range slices.Backward(s.partitioning.steps) {
		if from := max(step.from, 0); from < until {
			records += float64(step.fractions[partition] * s.recordsBetween(from, until))
			until = from
		}
	}
	return records
}

// addPartitioningHistories gives a history to each record stream whose topic gains partitions.
func (sm *simulation) addPartitioningHistories() {
	for i := range sm.streams {
		s := &sm.streams[i]
		additions := sm.cluster.topics.changesOf(scenario.AddPartitions, s.topicIndex)
		if len(additions) == 0 {
			continue
		}
		before := sm.partitionFractions(s, s.partitionCount)
		h := &partitioningHistory{steps: []partitioningStep{{-1, before}}, current: slices.Clone(before)}
		var changes []partitioningStep // the fractions of these steps are differences
		for _, x := range additions {
			after := sm.partitionFractions(s, x.spec.Topics[s.topicIndex].Partitions)
			changes, before = append(changes, partitioningChanges(sm.discoveryTimes(s, x.from), before, after)...), after
		}
		sort.SliceStable(changes, func(a, b int) bool { return changes[a].from < changes[b].from })
		for _, change := range changes {
			for p, share := range h.steps[len(h.steps)-1].fractions {
				change.fractions[p] = max(0, change.fractions[p]+share)
			}
			h.steps = append(h.steps, change)
		}
		s.partitioning, s.recordFractionByPartition, s.partitionCount = h, h.current, len(h.current)
		sm.cluster.topics.partitioners = append(sm.cluster.topics.partitioners, h)
	}
}

// partitionFractions returns the share of a record stream that each of its topic's final partitions
// receives from a producer that knows the first count of them.
func (sm *simulation) partitionFractions(s *recordStream, count int) []float64 {
	fractions := make([]float64, sm.spec.Topics[s.topicIndex].Partitions)
	if keys := sm.spec.Producers[s.producerIndex].Keys; keys.Count > 0 {
		copy(fractions, sm.partitionShareCache.RecordFractionsByPartition(keys, count))
		return fractions
	}
	for p := range count {
		fractions[p] = 1 / float64(count)
	}
	return fractions
}

// maxDiscoverySteps limits the number of steps in which a producer's instances discover new
// partitions. Instances that share a step discover them at their mean time.
const maxDiscoverySteps = 16

// partitioningChanges returns the steps in which partition shares change from before to after, when
// the instances of a producer change over at the given sorted times. Each step holds differences.
func partitioningChanges(times []sim.Time, before, after []float64) (changes []partitioningStep) {
	known := slices.DeleteFunc(slices.Clone(times), func(at sim.Time) bool { return at == sim.Never })
	for chunk := range slices.Chunk(known, 1+len(known)/(maxDiscoverySteps+1)) {
		change := partitioningStep{chunk[0], make([]float64, len(after))}
		for _, at := range chunk {
			change.from += (at - chunk[0]) / sim.Time(len(chunk))
		}
		for p := range after {
			change.fractions[p] = (after[p] - before[p]) * float64(len(chunk)) / float64(len(times))
		}
		changes = append(changes, change)
	}
	return changes
}

// discoveryTimes returns when each client that writes a record stream discovers the partitions
// that are added at the given time, in ascending order.
func (sm *simulation) discoveryTimes(s *recordStream, addedAt sim.Time) []sim.Time {
	name, instances := "producer/"+sm.spec.Producers[s.producerIndex].Name, sm.spec.Producers[s.producerIndex].Instances
	if s.forwardingGroupIndex != noIndex {
		name, instances = "writer/"+sm.spec.Groups[s.forwardingGroupIndex].Name, sm.spec.Groups[s.forwardingGroupIndex].Members
	}
	times := make([]sim.Time, max(1, instances))
	for i := range times {
		times[i] = nextMetadataRefresh(sm.seed, name+"/"+strconv.Itoa(i), s.config.MetadataMaxAge, addedAt)
	}
	if s.forwardingGroupIndex == noIndex {
		for _, c := range sm.crashesOf(s.producerIndex) { // A restarted instance fetches its metadata at once.
			if c.To >= addedAt {
				for _, i := range c.instances {
					times[i] = min(times[i], c.To)
				}
			}
		}
	}
	slices.Sort(times)
	return times
}

// nextMetadataRefresh returns when a client next refreshes its metadata, which it does every
// metadata.max.age.ms. Its metadata has a random age at the start of the run
// (drawInitialMetadataAge in models/batch).
func nextMetadataRefresh(seed uint64, client string, maxAge time.Duration, after sim.Time) sim.Time {
	switch {
	case maxAge == scenario.Forever:
		return sim.Never
	case maxAge <= 0:
		return after
	}
	return nextPeriodicTime(after, maxAge, rng.New(seed, client, "metadata age"))
}

// nextPeriodicTime returns when a periodic task with a random phase next runs after the given time.
func nextPeriodicTime(after sim.Time, interval time.Duration, phase rng.Stream) sim.Time {
	return after.Add(interval - (after.Sub(0)+phase.UniformDuration(0, interval))%interval)
}
