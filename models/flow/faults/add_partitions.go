package faults

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// addPartitioningHistories gives a history to each record stream whose topic gains partitions.
func (st *Stage) addPartitioningHistories() {
	for i := range st.Streams {
		s := &st.Streams[i]
		additions := st.Cluster.Topics().ChangesOf(scenario.AddPartitions, s.TopicIndex)
		if len(additions) == 0 {
			continue
		}
		initial := st.partitionFractions(s, s.PartitionCount())
		var added []recordstream.PartitionAddition
		for _, x := range additions {
			added = append(added, recordstream.PartitionAddition{
				Fractions:      st.partitionFractions(s, x.Spec.Topics[s.TopicIndex].Partitions),
				DiscoveryTimes: st.discoveryTimes(s, x.From),
			})
		}
		st.Cluster.Topics().Follow(s.AddPartitions(initial, added))
	}
}

// partitionFractions returns the share of a record stream that each of its topic's final partitions
// receives from a producer that knows the first count of them.
func (st *Stage) partitionFractions(s *recordstream.Stream, count int) []float64 {
	fractions := make([]float64, st.Spec.Topics[s.TopicIndex].Partitions)
	if keys := st.Spec.Producers[s.ProducerIndex].Keys; keys.Count > 0 {
		copy(fractions, st.PartitionShareCache.RecordFractionsByPartition(keys, count))
		return fractions
	}
	for p := range count {
		fractions[p] = 1 / float64(count)
	}
	return fractions
}

// discoveryTimes returns when each client that writes a record stream discovers the partitions
// that are added at the given time, in ascending order.
func (st *Stage) discoveryTimes(s *recordstream.Stream, addedAt sim.Time) []sim.Time {
	name := "producer/" + st.Spec.Producers[s.ProducerIndex].Name
	instances := st.Spec.Producers[s.ProducerIndex].Instances
	if s.ForwardingGroupIndex != setup.NoIndex {
		name = "writer/" + st.Spec.Groups[s.ForwardingGroupIndex].Name
		instances = st.Spec.Groups[s.ForwardingGroupIndex].Members
	}
	times := make([]sim.Time, max(1, instances))
	for i := range times {
		times[i] = NextMetadataRefresh(st.Seed, name+"/"+strconv.Itoa(i), s.Config.MetadataMaxAge, addedAt)
	}
	if s.ForwardingGroupIndex == setup.NoIndex {
		for _, c := range st.CrashesOf(s.ProducerIndex) { // A restarted instance fetches its metadata at once.
			if c.To >= addedAt {
				for _, i := range c.Instances {
					times[i] = min(times[i], c.To)
				}
			}
		}
	}
	slices.Sort(times)
	return times
}

// NextMetadataRefresh returns when a client next refreshes its metadata, which it does every
// metadata.max.age.ms. Its metadata has a random age at the start of the run
// (drawInitialMetadataAge in models/batch).
func NextMetadataRefresh(seed uint64, client string, maxAge time.Duration, after sim.Time) sim.Time {
	switch {
	case maxAge == scenario.Forever:
		return sim.Never
	case maxAge <= 0:
		return after
	}
	return NextPeriodicTime(after, maxAge, rng.New(seed, client, "metadata age"))
}

// NextPeriodicTime returns when a periodic task with a random phase next runs after the given time.
func NextPeriodicTime(after sim.Time, interval time.Duration, phase rng.Stream) sim.Time {
	return after.Add(interval - (after.Sub(0)+phase.UniformDuration(0, interval))%interval)
}
