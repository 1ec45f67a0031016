package incidents

import (
	"slices"
	"sort"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/sim"
)

// maxSimulatedInstances limits the producer instances whose metadata is simulated. They stand for all instances.
const maxSimulatedInstances = 16

// AvoidUnhealthyPartitions moves records without keys away from the partitions that are unhealthy in their producer's
// metadata (preferenceRank in models/kafka/producer). All unhealthy periods must have been recorded.
func (st *Stage) AvoidUnhealthyPartitions() {
	for i := range st.Streams {
		s := &st.Streams[i]
		p := &st.Spec.Producers[s.ProducerIndex]
		switch {
		case st.AvoidsUnderReplication(s):
			h := st.healthHistoryOf(s.TopicIndex, effects.UnderReplicated, 0)
			s.Prefer(st.preferencesOf(s, &h, st.failoverTimes(s.TopicIndex, &h))...)
		case p.Keys.Count == 0 && s.ForwardingGroupIndex == setup.NoIndex &&
			clientrules.ProducerOf(p.Client).Metadata == clientrules.MetadataFromLeastLoaded:
			// Such a client looks for a leader only until the waiting records expire, so it learns late of a new one.
			h := st.healthHistoryOf(s.TopicIndex, effects.Leaderless, s.Config.DeliveryTimeout)
			s.Prefer(st.preferencesOf(s, &h, h.startTimes)...)
		}
	}
}

// A healthHistory holds when the partitions of a topic are unhealthy.
type healthHistory struct {
	spansByPartition        [][]timespan.Span
	startTimes, changeTimes []sim.Time // sorted
}

// healthHistoryOf returns when the partitions of a topic have been in a state for at least the given time.
func (st *Stage) healthHistoryOf(topic int, state effects.UnhealthyState, least time.Duration) (h healthHistory) {
	for p := range st.PartitionsOfTopic(topic) {
		var spans []timespan.Span
		for _, x := range st.Effects.UnhealthySpans(state, p) {
			if x.Length() > least {
				x.From = x.From.Add(least)
				spans = append(spans, x)
				h.startTimes = append(h.startTimes, x.From)
				h.changeTimes = append(h.changeTimes, x.From, x.To)
			}
		}
		h.spansByPartition = append(h.spansByPartition, spans)
	}

	slices.Sort(h.startTimes)
	slices.Sort(h.changeTimes)
	h.changeTimes = slices.Compact(h.changeTimes)
	return h
}

// preferencesOf returns the periods in which some instance of a stream's producer avoids partitions. failovers holds
// the sorted times at which a failed leader makes all instances refresh their metadata.
func (st *Stage) preferencesOf(
	s *recordstream.Stream, h *healthHistory, failovers []sim.Time,
) (preferences []recordstream.Preference) {
	refreshes := make([][]sim.Time, min(maxSimulatedInstances, st.Spec.Producers[s.ProducerIndex].Instances))
	for instance := range refreshes {
		for _, change := range h.changeTimes {
			refreshes[instance] = append(refreshes[instance], st.nextRefresh(s, instance, change, failovers))
		}
	}

	loadEnd, _ := st.LoadAndRunEnd()
	times := append(slices.Concat(refreshes...), loadEnd)
	slices.Sort(times)
	times = slices.Compact(times)

	views := make([][]float64, len(refreshes)) // the weights that each instance uses
	for i := 0; times[i] < loadEnd; i++ {
		current := h.weightsAt(times[i], st.TopicAt(s.TopicIndex, times[i]).Partitions)
		for instance := range views {
			if _, isDue := slices.BinarySearch(refreshes[instance], times[i]); isDue {
				views[instance] = current
			}
		}
		if weights := sumOfWeights(views, s.PartitionCount()); slices.Min(weights) < slices.Max(weights) {
			period := timespan.Span{From: times[i], To: times[i+1]}
			preferences = append(preferences, recordstream.Preference{Span: period, Weights: weights})
		}
	}
	return preferences
}

// weightsAt returns the multiple of its usual share that each partition gets from a client with the metadata of the
// given time, or nil if no partition is healthy. Only the first count partitions exist at that time.
func (h *healthHistory) weightsAt(at sim.Time, count int) []float64 {
	var avoided []int
	for p, spans := range h.spansByPartition[:count] {
		if slices.ContainsFunc(spans, func(x timespan.Span) bool { return x.Contains(at) }) {
			avoided = append(avoided, p)
		}
	}
	if len(avoided) == count {
		return nil
	}

	weights := slices.Repeat([]float64{float64(count) / float64(count-len(avoided))}, len(h.spansByPartition))
	for _, p := range avoided {
		weights[p] = 0
	}
	return weights
}

// sumOfWeights adds up the weights of all instances. A nil entry stands for weights of 1.
func sumOfWeights(views [][]float64, partitions int) []float64 {
	sums := make([]float64, partitions)
	for _, weights := range views {
		for p := range sums {
			if weights == nil {
				sums[p]++
			} else {
				sums[p] += weights[p]
			}
		}
	}
	return sums
}

// failoverTimes returns the sorted times at which all producers of a topic refresh their metadata, because a leader
// has failed. They repeat the request until the broker is fenced, which also removes it from the ISRs.
func (st *Stage) failoverTimes(topic int, h *healthHistory) (times []sim.Time) {
	session := st.Spec.Clusters[st.Spec.Topics[topic].Cluster].Config.SessionTimeout
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if st.hitsLeaderOf(b, topic) {
			lastChange, _ := timesAround(h.changeTimes, b.At.Add(session+setup.MetadataRefreshDelay))
			times = append(times, max(b.At, lastChange))
		}
	}
	slices.Sort(times)
	return times
}

// hitsLeaderOf reports whether a fault hits the preferred leader of any partition of a topic.
func (st *Stage) hitsLeaderOf(b *faults.BrokerFault, topic int) bool {
	for p := range st.PartitionsOfTopic(topic) {
		if slices.Contains(b.Brokers, st.Cluster.Replicas(int32(p))[0]) {
			return true
		}
	}
	return false
}

// nextRefresh returns the first time, from the given one on, at which a producer instance refreshes its metadata. Each
// refresh restarts the timer of metadata.max.age.ms, so a failover puts all instances in step.
func (st *Stage) nextRefresh(s *recordstream.Stream, instance int, from sim.Time, failovers []sim.Time) sim.Time {
	maxAge := s.Config.MetadataMaxAge
	previous, next := timesAround(failovers, from)
	if previous < 0 || maxAge <= 0 {
		client := "producer/" + st.Spec.Producers[s.ProducerIndex].Name + "/" + strconv.Itoa(instance)
		return min(next, faults.NextMetadataRefresh(st.Seed, client, maxAge, from))
	}
	latest := from.Add(-from.Sub(previous) % maxAge)
	return min(next, latest.Add(maxAge))
}

// timesAround returns the last of the sorted times before at, or -1, and the first one from at on, or Never.
func timesAround(times []sim.Time, at sim.Time) (previous, next sim.Time) {
	previous = -1
	next = sim.Never
	i := sort.Search(len(times), func(i int) bool { return times[i] >= at })
	if i > 0 {
		previous = times[i-1]
	}
	if i < len(times) {
		next = times[i]
	}
	return previous, next
}
