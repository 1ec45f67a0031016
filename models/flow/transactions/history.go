package transactions

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// An instanceHistory holds the delayed transactions of one simulated producer instance.
type instanceHistory []delayedTransaction

// setCause charges the delays of the transactions to the stalls of partitions and of the coordinator. In between, the
// instance waits for a transaction to end.
func (h instanceHistory) setCause(stalls []breakdown.Stall) {
	if len(h) == 0 {
		return
	}
	cause := breakdown.Overlay(stalls, wait.TransactionCommit)
	for i := range h {
		h[i].cause = cause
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
		isHidden := needsCommit || x.stalledFraction >= rounding.AllRecordsFractionThreshold
		if isHidden && x.endedAt > x.records.To { // The wait continues with the next transaction.
			if x.isAborted {
				// Begin before the sampled outages and the open transactions of other instances, because
				// the cutoff does not apply to records that have already arrived in a blocked partition.
				outage.From = min(outage.From, x.earliestBlockAt)
				outage.ProducerExpiryCutoff = x.records.To
			}
			continue
		}
		// The producer still has the records, so the group does not count them.
		outage.RecordsVisibleAt = x.sentAt
		if x.sentAt > runEnd {
			outage.ProducerExpiryCutoff = x.sentAt
		}
		if x.records.To <= x.sentAt {
			outage.StallCause = x.cause
			outages = append(outages, outage)
		}
		outage = effects.ReadOutage{From: sim.Never}
	}
	return outages
}
