package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An instanceHistory holds the delayed transactions of one simulated producer instance.
type instanceHistory []delayedTransaction

// stallTransactionalProducers replaces the write stalls of single partitions with those of whole
// producer instances, because a transaction that waits for one partition holds up all others.
func (sm *simulation) stallTransactionalProducers() {
	var histories [][]instanceHistory // by producer client and instance
	_, runEnd := sm.loadAndRunEnd()
	for client := range sm.producers {
		if !impact.HoldsRecordsDuringCommits(sm.producers[client].spec) {
			continue
		}
		if histories == nil {
			histories = make([][]instanceHistory, len(sm.producers))
		}
		w := &sm.producers[client]
		histories[client] = sm.simulateTransactions(client)
		w.dropPeriods = append(w.dropPeriods, w.overflowPeriods(histories[client], sm.flushRate(w), runEnd)...)
	}
	if histories == nil {
		return
	}
	sm.writeStalls = slices.DeleteFunc(sm.writeStalls, func(x streamStall) bool { return sm.isHeldDuringCommits(&sm.streams[x.streamIndex]) })
	sm.recordReleases = slices.DeleteFunc(sm.recordReleases, func(x recordRelease) bool { return sm.isHeldDuringCommits(&sm.streams[x.streamIndex]) })
	for topic, streams := range sm.streamIndexesByTopic {
		var shares []instanceShare
		for _, i := range streams {
			s := &sm.streams[i]
			if !sm.isHeldDuringCommits(s) {
				shares = append(shares, instanceShare{rate: s.TypicalRate})
				continue
			}
			instances := histories[s.ProducerClientIndex]
			for _, h := range instances {
				shares = append(shares, instanceShare{h, s.TypicalRate / float64(len(instances))})
				sm.recordTransactionStalls(i, h, 1/float64(len(instances)))
			}
			sm.holdBackReadsOfOpenTransactions(s, instances)
		}
		sm.topicResults[topic].LongestProduceStall = max(sm.topicResults[topic].LongestProduceStall, sm.longestCommonWait(streams, shares))
		sm.delayReadsOfHeldRecords(topic, shares)
	}
}

// simulateTransactions returns the history of each simulated instance of a producer client.
func (sm *simulation) simulateTransactions(client int) (histories []instanceHistory) {
	w, merged := &sm.producers[client], producerState{}
	for _, x := range sm.writeStalls {
		if s := &sm.streams[x.streamIndex]; s.ProducerClientIndex == client {
			merged.addStall(writeStall{x.Span, x.stallsNewRecordsUntil, s.FractionOfProducerRate * x.recordFraction, x.kind, topicMix{}, stalledBatches{}})
		}
	}
	_, runEnd := sm.loadAndRunEnd()
	random := rng.New(sm.seed, "producer/"+w.spec.Name, "transactions")
	t := transactionalInstance{client: w, partitionStalls: merged.writeStalls, checkInterval: sm.spec.Clusters[w.clusterIndex].Config.TransactionCheckInterval, runEnd: runEnd, random: &random}
	for _, m := range sm.transactionOutages.markers {
		for _, i := range sm.streamIndexesByTopic[m.topicIndex] {
			if s, own := &sm.streams[i], m; s.ProducerClientIndex == client {
				own.partitionFraction *= s.FractionOfProducerRate
				t.markerOutages = append(t.markerOutages, own)
			}
		}
	}
	for n := range simulatedInstanceCount(w.spec) {
		var outages []timespan.Span
		for _, x := range sm.transactionOutages.coordinators {
			if x.producerIndex == client && x.instance == n { // A producer's client for its primary cluster has the producer's index.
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
func (sm *simulation) recordTransactionStalls(stream int, h instanceHistory, share float64) {
	losesAll := sm.losesAbortedRecords(sm.streams[stream].TopicIndex)
	for _, x := range h {
		from, stalled, kind := x.stalledRecordsFrom, x.stalledFraction, waitsForCommit
		if x.isAborted {
			if kind = failsInTransaction; losesAll {
				from, stalled = x.records.From, 1
			}
		}
		sm.recordStall(streamStall{
			timespan.Span{From: from, To: x.flushedAt},
			min(x.records.To, x.flushedAt), stream, share * stalled, kind, false, noIndex,
			pendingRequests{},
		})
		if x.records.To <= x.sentAt { // The other records have waited for the previous transaction.
			sm.recordStall(streamStall{
				timespan.Span{From: x.records.From, To: x.sentAt},
				x.records.To, stream, share * (1 - stalled), waitsForCommit, false, noIndex,
				pendingRequests{},
			})
		}
	}
}

// holdBackReadsOfOpenTransactions keeps read_committed groups from reading past the delayed transactions
// of a record stream, in the partitions to which they have written.
func (sm *simulation) holdBackReadsOfOpenTransactions(s *recordstream.Stream, instances []instanceHistory) {
	spec := &sm.spec.Producers[s.ProducerIndex]
	random := rng.New(sm.seed, "producer/"+spec.Name, "open transactions")
	delayed := slices.Concat(instances...)
	for partition := range s.PartitionCount() {
		var open []timespan.Span
		for _, x := range delayed {
			appended := x.records
			if x.stalledFraction >= allRecordsFractionThreshold { // Nothing is appended once the coordinator is down.
				appended.To = x.stalledRecordsFrom
			}
			if x.decidedAt > x.records.To &&
				random.Float64() < chanceOfWriting(s, spec, partition, s.RecordsBetween(appended.From, appended.To)/float64(len(instances))) {
				open = append(open, timespan.Span{From: x.sentAt, To: x.decidedAt})
			}
		}
		for _, span := range timespan.Union(open) {
			sm.holdBackCommittedReads(s.TopicIndex, partition, span)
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
func (sm *simulation) longestCommonWait(streams []int, shares []instanceShare) (longest time.Duration) {
	if len(streams) == 0 || slices.ContainsFunc(streams, func(i int) bool { return sm.streams[i].IsRerouted }) { // See recordReroutedStalls.
		return 0
	}
	common := []timespan.Span{{From: sim.Time(sm.spec.Warmup), To: sim.Never}}
	for _, s := range shares {
		var waits []timespan.Span
		for _, x := range s.history.readOutages(false, sim.Never) {
			waits = append(waits, timespan.Span{From: x.from, To: x.recordsVisibleAt})
		}
		common = timespan.Intersect(common, waits)
	}
	for _, x := range common {
		longest = max(longest, sm.longestWaitBetweenCrashes(&sm.streams[streams[0]], x))
	}
	return longest
}

// delayReadsOfHeldRecords hides the records that instances hold back from the groups of a topic. A read
// outage applies to a whole partition, so each instance stands for as many partitions as its share of the
// records fills. The instance that waits longest gets at least one.
func (sm *simulation) delayReadsOfHeldRecords(topic int, shares []instanceShare) {
	if !slices.ContainsFunc(shares, func(s instanceShare) bool { return len(s.history) > 0 }) {
		return
	}
	slices.SortStableFunc(shares, func(a, b instanceShare) int { return cmp.Compare(b.history.longestWait(), a.history.longestWait()) })
	total := 0.0
	for _, s := range shares {
		total += s.rate
	}
	_, runEnd := sm.loadAndRunEnd()
	partitions, covered := sm.spec.Topics[topic].Partitions, 0.0
	for number := range partitions {
		for number > 0 && len(shares) > 1 && covered+shares[0].rate < total*(float64(number)+0.5)/float64(partitions) {
			covered, shares = covered+shares[0].rate, shares[1:]
		}
		h := shares[0].history
		for g, index := range sm.groupsConsuming(topic, number) {
			for _, x := range h.readOutages(sm.spec.Groups[g].Config.ReadCommitted || h.abortsDuringOutage(sm.readOutagesByGroup[g], index), runEnd) {
				x.partition = index
				sm.readOutagesByGroup[g] = append(sm.readOutagesByGroup[g], x)
			}
		}
	}
}

// abortsDuringOutage reports whether a transaction is aborted while one of a group's partitions accepts
// no writes.
func (h instanceHistory) abortsDuringOutage(outages []readOutage, partition int32) bool {
	return slices.ContainsFunc(h, func(x delayedTransaction) bool {
		return x.isAborted && slices.ContainsFunc(outages, func(o readOutage) bool {
			return o.partition == partition && timespan.Span{From: o.from, To: o.recordsVisibleAt}.Contains(x.decidedAt)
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
func (h instanceHistory) readOutages(needsCommit bool, runEnd sim.Time) (outages []readOutage) {
	outage := readOutage{from: sim.Never}
	for _, x := range h {
		outage.from = min(outage.from, x.records.From)
		// The wait continues with the next transaction.
		if isHidden := needsCommit || x.stalledFraction >= allRecordsFractionThreshold; isHidden && x.endedAt > x.records.To {
			if x.isAborted {
				// Begin before the sampled outages and the open transactions of other instances, because
				// the cutoff does not apply to records that have already arrived in a blocked partition.
				outage.from, outage.producerExpiryCutoff = min(outage.from, x.earliestBlockAt), x.records.To
			}
			continue
		}
		if outage.recordsVisibleAt = x.sentAt; x.sentAt > runEnd { // The producer still has the records, so the group does not count them.
			outage.producerExpiryCutoff = x.sentAt
		}
		if x.records.To <= x.sentAt {
			outages = append(outages, outage)
		}
		outage = readOutage{from: sim.Never}
	}
	return outages
}
