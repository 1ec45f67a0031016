package transactions

import (
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Input holds the run and the earlier stages that a Stage uses.
type Input struct {
	*setup.Run
	Faults    *faults.Stage
	Effects   *effects.Log
	Incidents *incidents.Stage
	Producers *producers.Stage
}

// A Stage simulates the transactional producers of one run. It keeps no state.
type Stage struct {
	Input
}

// Simulate replaces the write stalls of single partitions with those of whole producer instances, because a
// transaction that waits for one partition holds up all others. It returns the periods in which each producer
// client drops records that it has held during a commit, or nil if no producer uses transactions.
func (st *Stage) Simulate() (dropsByClient [][]timespan.Span) {
	clients := st.Producers.All()
	var histories [][]instanceHistory // by client and instance
	_, runEnd := st.LoadAndRunEnd()
	for client := range clients {
		w := &clients[client]
		if !impact.HoldsRecordsDuringCommits(w.Spec) {
			continue
		}
		if histories == nil {
			histories = make([][]instanceHistory, len(clients))
			dropsByClient = make([][]timespan.Span, len(clients))
		}
		histories[client] = st.simulateTransactions(client)
		dropsByClient[client] = overflowPeriods(w, histories[client], st.flushRate(w), runEnd)
	}
	if histories == nil {
		return nil
	}
	isHeld := func(stream int) bool { return st.Incidents.IsHeldDuringCommits(&st.Streams[stream]) }
	st.Effects.RemoveWriteStalls(func(x effects.StreamStall) bool { return isHeld(x.StreamIndex) })
	st.Effects.RemoveRecordReleases(func(x effects.RecordRelease) bool { return isHeld(x.StreamIndex) })
	for topic := range st.StreamIndexesByTopic {
		st.addEffectsOnTopic(topic, histories)
	}
	return dropsByClient
}

// simulateTransactions returns the history of each simulated instance of a producer client.
func (st *Stage) simulateTransactions(client int) (histories []instanceHistory) {
	w := &st.Producers.All()[client]
	var stalls producers.WriteStalls
	for _, x := range st.Effects.WriteStalls() {
		if s := &st.Streams[x.StreamIndex]; s.ProducerClientIndex == client {
			stalls.Add(&x, s.FractionOfProducerRate)
		}
	}
	_, runEnd := st.LoadAndRunEnd()
	random := rng.New(st.Seed, "producer/"+w.Spec.Name, "transactions")
	t := instance{
		client:          w,
		partitionStalls: stalls,
		checkInterval:   st.Spec.Clusters[w.ClusterIndex].Config.TransactionCheckInterval,
		runEnd:          runEnd,
		random:          &random,
	}
	for _, m := range st.Incidents.TransactionOutages().Markers {
		for _, i := range st.StreamIndexesByTopic[m.TopicIndex] {
			s := &st.Streams[i]
			own := m
			if s.ProducerClientIndex == client {
				own.PartitionFraction *= s.FractionOfProducerRate
				t.markerOutages = append(t.markerOutages, own)
			}
		}
	}
	for n := range incidents.SimulatedInstanceCount(w.Spec) {
		var outages []timespan.Span
		blockers := stalls.Causes()
		for _, x := range st.Incidents.TransactionOutages().Coordinators {
			// A producer's client for its primary cluster has the producer's index.
			if x.ProducerIndex == client && x.Instance == n {
				outages = append(outages, x.Span)
				blockers = append(blockers, breakdown.Stall{Span: x.Span, Cause: x.Cause})
			}
		}
		t.coordinatorOutages = timespan.Union(outages)
		h := instanceHistory(t.simulate())
		if st.MeasuresWaits {
			h.setCause(blockers)
		}
		histories = append(histories, h)
	}
	return histories
}
