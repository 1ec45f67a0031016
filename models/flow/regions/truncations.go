package regions

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
)

// RecountDestroyedLogs corrects the truncated records of destroyed clusters, for which a sampled
// incident reports the length of its own logs. As in the batch model, only the records that are
// lost or that a mirror has missed count, unless they are written again on the standby. It must
// follow the counts of the paths, which the sampled figure limits.
func (st *Stage) RecountDestroyedLogs(counts *tally.Counts) {
	if len(st.Spec.Clusters) == 1 {
		return
	}
	_, last := st.LoadAndRunEnd()
	truncated := setup.NewByProducerTopic[float64](st.Spec)
	isDestroyed := setup.NewByProducerTopic[bool](st.Spec)
	missed := setup.NewByProducerTopic[way.Counts](st.Spec)
	unmirrored := st.missedByMirrors()
	all := st.Effects.Truncations()
	for i := range all {
		s := all[i].Stream
		isLater := func(t effects.Truncation) bool { return t.Stream == s && t.At != all[i].At }
		if !st.Faults.IsClusterDestroyed(st.Spec.Topics[s.TopicIndex].Cluster, last) ||
			slices.ContainsFunc(all[i+1:], isLater) {
			*truncated.Of(st.Scenario, s) += all[i].Distinct
			continue
		}
		*isDestroyed.Of(st.Scenario, s) = true
	}
	// Each log loses the last records of its origin, which count once.
	missedByOrigin := map[*recordstream.Stream]float64{}
	for i := range st.Streams {
		s := &st.Streams[i]
		if unmirrored[s] == 0 || !st.Faults.IsClusterDestroyed(st.Spec.Topics[s.TopicIndex].Cluster, last) {
			continue
		}
		*isDestroyed.Of(st.Scenario, s) = true
		origin := st.OriginalStreamOf(s)
		further := max(0, st.Unreplaced(s, unmirrored[s])-missedByOrigin[origin])
		missedByOrigin[origin] += further
		missed.Of(st.Scenario, s).Add(st.destructionOf(s, way.NotMirrored, further))
	}
	for i := range counts.Producers {
		for k := range counts.Producers[i].ByTopic {
			if isDestroyed[i][k] {
				recountTruncated(&counts.Producers[i].ByTopic[k], truncated[i][k], missed[i][k])
			}
		}
		counts.Producers[i].SumTopics()
	}
}

// missedByMirrors returns the records of each stream that the slowest mirror never copies. Unlike destroyedBacklogs, it
// includes the mirrors that had stopped before their cluster failed, and thus have no fetch outage.
func (st *Stage) missedByMirrors() map[*recordstream.Stream]float64 {
	missed := st.destroyedBacklogs(true)
	for _, g := range st.Consumers.Outcomes() {
		if _, hasOutage := g.LastFetchOutageStart(); hasOutage || !st.Spec.IsMirror(g.Spec) {
			continue
		}
		for _, s := range g.Streams() {
			missed[s.Stream] = max(missed[s.Stream], s.Pending)
		}
	}
	return missed
}

// recountTruncated sets the truncated records of a topic to those of other incidents, and those
// that are lost or unmirrored.
func recountTruncated(t *tally.TopicRecords, inOtherIncidents float64, unmirrored way.Counts) {
	ways := t.Ways.Truncated.ScaledTo(inOtherIncidents)
	ways.Merge(unmirrored)
	if ways.Total() < float64(t.LostAcked) {
		ways = t.Ways.LostAcked
	}
	t.Truncated = min(t.Acked, rounding.ToInt(ways.Total()))
	t.Ways.Truncated = ways.RoundedTo(t.Truncated)
}
