package flow

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// addPartitioningHistories gives a history to each record stream whose topic gains partitions.
func (sm *simulation) addPartitioningHistories() {
	for i := range sm.streams {
		s := &sm.streams[i]
		additions := sm.cluster.Topics().ChangesOf(scenario.AddPartitions, s.TopicIndex)
		if len(additions) == 0 {
			continue
		}
		initial := sm.partitionFractions(s, s.PartitionCount())
		var added []recordstream.PartitionAddition
		for _, x := range additions {
			added = append(added, recordstream.PartitionAddition{
				Fractions:      sm.partitionFractions(s, x.Spec.Topics[s.TopicIndex].Partitions),
				DiscoveryTimes: sm.discoveryTimes(s, x.From),
			})
		}
		sm.cluster.Topics().Follow(s.AddPartitions(initial, added))
	}
}

// partitionFractions returns the share of a record stream that each of its topic's final partitions
// receives from a producer that knows the first count of them.
func (sm *simulation) partitionFractions(s *recordstream.Stream, count int) []float64 {
	fractions := make([]float64, sm.spec.Topics[s.TopicIndex].Partitions)
	if keys := sm.spec.Producers[s.ProducerIndex].Keys; keys.Count > 0 {
		copy(fractions, sm.partitionShareCache.RecordFractionsByPartition(keys, count))
		return fractions
	}
	for p := range count {
		fractions[p] = 1 / float64(count)
	}
	return fractions
}

// discoveryTimes returns when each client that writes a record stream discovers the partitions
// that are added at the given time, in ascending order.
func (sm *simulation) discoveryTimes(s *recordstream.Stream, addedAt sim.Time) []sim.Time {
	name, instances := "producer/"+sm.spec.Producers[s.ProducerIndex].Name, sm.spec.Producers[s.ProducerIndex].Instances
	if s.ForwardingGroupIndex != noIndex {
		name, instances = "writer/"+sm.spec.Groups[s.ForwardingGroupIndex].Name, sm.spec.Groups[s.ForwardingGroupIndex].Members
	}
	times := make([]sim.Time, max(1, instances))
	for i := range times {
		times[i] = nextMetadataRefresh(sm.seed, name+"/"+strconv.Itoa(i), s.Config.MetadataMaxAge, addedAt)
	}
	if s.ForwardingGroupIndex == noIndex {
		for _, c := range sm.crashesOf(s.ProducerIndex) { // A restarted instance fetches its metadata at once.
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
