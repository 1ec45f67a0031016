package transactions

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An instanceHistory holds the delayed transactions of one simulated producer instance.
type instanceHistory []delayedTransaction

// Simulate replaces the write stalls of single partitions with those of whole
// producer instances, because a transaction that waits for one partition holds up all others.
func (st *Stage) Simulate() {
	var histories [][]instanceHistory // by producer client and instance
	_, runEnd := st.LoadAndRunEnd()
	for client := range st.Producers.All() {
		if !impact.HoldsRecordsDuringCommits(st.Producers.All()[client].Spec) {
			continue
		}
		if histories == nil {
			histories = make([][]instanceHistory, len(st.Producers.All()))
		}
		w := &st.Producers.All()[client]
		histories[client] = st.simulateTransactions(client)
		w.DropPeriods = append(w.DropPeriods, overflowPeriods(w, histories[client], st.flushRate(w), runEnd)...)
	}
	if histories == nil {
		return
	}
	st.Effects.RemoveWriteStalls(func(x effects.StreamStall) bool {
		return st.Incidents.IsHeldDuringCommits(&st.Streams[x.StreamIndex])
	})
	st.Effects.RemoveRecordReleases(func(x effects.RecordRelease) bool {
		return st.Incidents.IsHeldDuringCommits(&st.Streams[x.StreamIndex])
	})
	for topic, streams := range st.StreamIndexesByTopic {
		var shares []instanceShare
		for _, i := range streams {
			s := &st.Streams[i]
			if !st.Incidents.IsHeldDuringCommits(s) {
				shares = append(shares, instanceShare{rate: s.TypicalRate})
				continue
			}
			instances := histories[s.ProducerClientIndex]
			for _, h := range instances {
				shares = append(shares, instanceShare{h, s.TypicalRate / float64(len(instances))})
				st.recordTransactionStalls(i, h, 1/float64(len(instances)))
			}
			st.holdBackReadsOfOpenTransactions(s, instances)
		}
		st.Effects.RaiseLongestStall(topic, st.longestCommonWait(streams, shares))
		st.delayReadsOfHeldRecords(topic, shares)
	}
}

// simulateTransactions returns the history of each simulated instance of a producer client.
func (st *Stage) simulateTransactions(client int) (histories []instanceHistory) {
	w, merged := &st.Producers.All()[client], producers.Producer{}
	for _, x := range st.Effects.WriteStalls() {
		if s := &st.Streams[x.StreamIndex]; s.ProducerClientIndex == client {
			merged.AddStall(producers.WriteStall{
				Span: x.Span, StallsNewRecordsUntil: x.StallsNewRecordsUntil, RecordFraction: s.FractionOfProducerRate *
					x.RecordFraction, Kind: x.Kind, Topics: producers.TopicMix{}, Batches: producers.StalledBatches{},
			})
		}
	}
	_, runEnd := st.LoadAndRunEnd()
	random := rng.New(st.Seed, "producer/"+w.Spec.Name, "transactions")
	t := transactionalInstance{
		client: w, partitionStalls: merged.WriteStalls,
		checkInterval: st.Spec.Clusters[w.ClusterIndex].Config.TransactionCheckInterval, runEnd: runEnd, random: &random,
	}
	for _, m := range st.Incidents.TransactionOutages().Markers {
		for _, i := range st.StreamIndexesByTopic[m.TopicIndex] {
			if s, own := &st.Streams[i], m; s.ProducerClientIndex == client {
				own.PartitionFraction *= s.FractionOfProducerRate
				t.markerOutages = append(t.markerOutages, own)
			}
		}
	}
	for n := range incidents.SimulatedInstanceCount(w.Spec) {
		var outages []timespan.Span
		for _, x := range st.Incidents.TransactionOutages().Coordinators {
			// A producer's client for its primary cluster has the producer's index.
			if x.ProducerIndex == client && x.Instance == n {
				outages = append(outages, x.Span)
			}
		}
		t.coordinatorOutages = timespan.Union(outages)
		histories = append(histories, t.simulate())
	}
	return histories
}

// recordTransactionStalls records the write stalls of an instance that sends the given share of a record
// stream.
func (st *Stage) recordTransactionStalls(stream int, h instanceHistory, share float64) {
	losesAll := st.LosesAbortedRecords(st.Streams[stream].TopicIndex)
	for _, x := range h {
		from, stalled, kind := x.stalledRecordsFrom, x.stalledFraction, effects.WaitsForCommit
		if x.isAborted {
			if kind = effects.FailsInTransaction; losesAll {
				from, stalled = x.records.From, 1
			}
		}
		st.Effects.RecordStall(effects.StreamStall{
			Span: timespan.Span{From: from, To: x.flushedAt},
			StallsNewRecordsUntil: min(x.records.To,
				x.flushedAt), StreamIndex: stream, RecordFraction: share * stalled, Kind: kind, KeepsLeader: false,
			PartitionNumber: setup.NoIndex,
			Requests:        effects.PendingRequests{},
		})
		if x.records.To <= x.sentAt { // The other records have waited for the previous transaction.
			st.Effects.RecordStall(effects.StreamStall{
				Span:                  timespan.Span{From: x.records.From, To: x.sentAt},
				StallsNewRecordsUntil: x.records.To, StreamIndex: stream, RecordFraction: share *
					(1 - stalled), Kind: effects.WaitsForCommit, KeepsLeader: false, PartitionNumber: setup.NoIndex,
				Requests: effects.PendingRequests{},
			})
		}
	}
}

// holdBackReadsOfOpenTransactions keeps read_committed groups from reading past the delayed transactions
// of a record stream, in the partitions to which they have written.
func (st *Stage) holdBackReadsOfOpenTransactions(s *recordstream.Stream, instances []instanceHistory) {
	spec := &st.Spec.Producers[s.ProducerIndex]
	random := rng.New(st.Seed, "producer/"+spec.Name, "open transactions")
	delayed := slices.Concat(instances...)
	for partition := range s.PartitionCount() {
		var open []timespan.Span
		for _, x := range delayed {
			appended := x.records
			if x.stalledFraction >= rounding.AllRecordsFractionThreshold { // Nothing is appended once the coordinator is down.
				appended.To = x.stalledRecordsFrom
			}
			if x.decidedAt > x.records.To &&
				random.Float64() < producers.ChanceOfWriting(s, spec, partition,
					s.RecordsBetween(appended.From, appended.To)/float64(len(instances))) {
				open = append(open, timespan.Span{From: x.sentAt, To: x.decidedAt})
			}
		}
		for _, span := range timespan.Union(open) {
			st.Producers.HoldBackCommittedReads(s.TopicIndex, partition, span)
		}
	}
}

// An instanceShare is the part of a topic's records that one producer instance sends. Its history is
// empty if the producer does not use transactions.
type instanceShare struct {
	history instanceHistory
	rate    float64
}

// longestCommonWait returns the longest time in which no instance that writes to a topic gets an
// acknowledgement.
func (st *Stage) longestCommonWait(streams []int, shares []instanceShare) (longest time.Duration) {
	// See recordReroutedStalls.
	if len(streams) == 0 || slices.ContainsFunc(streams, func(i int) bool { return st.Streams[i].IsRerouted }) {
		return 0
	}
	common := []timespan.Span{{From: sim.Time(st.Spec.Warmup), To: sim.Never}}
	for _, s := range shares {
		var waits []timespan.Span
		for _, x := range s.history.readOutages(false, sim.Never) {
			waits = append(waits, timespan.Span{From: x.From, To: x.RecordsVisibleAt})
		}
		common = timespan.Intersect(common, waits)
	}
	for _, x := range common {
		longest = max(longest, st.Faults.LongestWaitBetweenCrashes(&st.Streams[streams[0]], x))
	}
	return longest
}

// delayReadsOfHeldRecords hides the records that instances hold back from the groups of a topic. A read
// outage applies to a whole partition, so each instance stands for as many partitions as its share of the
// records fills. The instance that waits longest gets at least one.
func (st *Stage) delayReadsOfHeldRecords(topic int, shares []instanceShare) {
	if !slices.ContainsFunc(shares, func(s instanceShare) bool { return len(s.history) > 0 }) {
		return
	}
	slices.SortStableFunc(shares, func(a, b instanceShare) int {
		return cmp.Compare(b.history.longestWait(), a.history.longestWait())
	})
	total := 0.0
	for _, s := range shares {
		total += s.rate
	}
	_, runEnd := st.LoadAndRunEnd()
	partitions, covered := st.Spec.Topics[topic].Partitions, 0.0
	for number := range partitions {
		for number > 0 && len(shares) > 1 && covered+shares[0].rate < total*(float64(number)+0.5)/float64(partitions) {
			covered, shares = covered+shares[0].rate, shares[1:]
		}
		h := shares[0].history
		for g, index := range st.GroupsConsuming(topic, number) {
			for _, x := range h.readOutages(st.Spec.Groups[g].Config.ReadCommitted ||
				h.abortsDuringOutage(st.Effects.ReadOutagesByGroup()[g], index), runEnd) {
				x.Partition = index
				st.Effects.AddReadOutage(g, x)
			}
		}
	}
}

// abortsDuringOutage reports whether a transaction is aborted while one of a group's partitions accepts
// no writes.
func (h instanceHistory) abortsDuringOutage(outages []effects.ReadOutage, partition int32) bool {
	return slices.ContainsFunc(h, func(x delayedTransaction) bool {
		return x.isAborted && slices.ContainsFunc(outages, func(o effects.ReadOutage) bool {
			return o.Partition == partition && timespan.Span{From: o.From, To: o.RecordsVisibleAt}.Contains(x.decidedAt)
		})
	})
}

// longestWait returns the longest time for which the instance holds records back.
func (h instanceHistory) longestWait() (longest time.Duration) {
	for _, x := range h {
		longest = max(longest, x.sentAt.Sub(x.records.From))
	}
	return longest
}

// readOutages returns the periods in which a group receives none of the instance's records in a
// partition. If needsCommit is false, it receives those of a delayed transaction as soon as they are sent.
func (h instanceHistory) readOutages(needsCommit bool, runEnd sim.Time) (outages []effects.ReadOutage) {
	outage := effects.ReadOutage{From: sim.Never}
	for _, x := range h {
		outage.From = min(outage.From, x.records.From)
		// The wait continues with the next transaction.
		if isHidden := needsCommit || x.stalledFraction >= rounding.AllRecordsFractionThreshold; isHidden && x.endedAt > x.records.To {
			if x.isAborted {
				// Begin before the sampled outages and the open transactions of other instances, because
				// the cutoff does not apply to records that have already arrived in a blocked partition.
				outage.From, outage.ProducerExpiryCutoff = min(outage.From, x.earliestBlockAt), x.records.To
			}
			continue
		}
		// The producer still has the records, so the group does not count them.
		if outage.RecordsVisibleAt = x.sentAt; x.sentAt > runEnd {
			outage.ProducerExpiryCutoff = x.sentAt
		}
		if x.records.To <= x.sentAt {
			outages = append(outages, outage)
		}
		outage = effects.ReadOutage{From: sim.Never}
	}
	return outages
}
