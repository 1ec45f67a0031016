package transactions

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An instance simulates the transactions of one producer instance during outages. A commit
// waits for all records of its transaction and for the coordinator. The application holds newer records
// back until then, and sends them in the next transaction (producer_transactions.go in models/batch).
type instance struct {
	client             *producers.Producer
	partitionStalls    []producers.WriteStall
	markerOutages      []incidents.MarkerOutage // PartitionFraction is relative to all records of the client
	coordinatorOutages []timespan.Span          // including the periods in which markers are pending
	checkInterval      time.Duration            // how often the coordinator looks for transactions that have timed out
	runEnd             sim.Time
	random             *rng.Stream
}

// A delayedTransaction is a transaction that waits for an outage, or whose records have waited for the
// previous transaction.
type delayedTransaction struct {
	records            timespan.Span    // when its records were offered
	sentAt             sim.Time         // when it began
	stalledAt          sim.Time         // when it sent the first record that stalls
	stalledRecordsFrom sim.Time         // earlier records are acknowledged without delay
	earliestBlockAt    sim.Time         // its stall blocks no consumer before this time
	stalledFraction    float64          // fraction of its records that are not acknowledged before flushedAt
	flushedAt          sim.Time         // when its last record is acknowledged or expires
	decidedAt          sim.Time         // when the coordinator commits or aborts it
	endedAt            sim.Time         // when the application can begin the next transaction
	cause              *breakdown.Cause // what the instance waits for at any time
	isAborted          bool
	failureWay         way.Way
}

// stallTimingError is the precision of the sampled start of a stall (maxHealthyResponseGap in
// models/flow/impact).
const stallTimingError = time.Second

// simulate returns the delayed transactions of the run, in order.
func (t *instance) simulate() (list []delayedTransaction) {
	for now := sim.Time(0); ; {
		x, trigger := t.nextStalledTransaction(now)
		if trigger == nil {
			return list
		}
		for {
			t.flush(&x, trigger)
			t.end(&x)
			list = append(list, x)
			now = x.endedAt
			if now <= x.records.To {
				break
			}
			x = delayedTransaction{
				records: timespan.Span{From: x.records.To, To: now}, sentAt: now, stalledAt: now,
				stalledRecordsFrom: x.records.To, earliestBlockAt: x.earliestBlockAt,
			}
			trigger = nil
		}
	}
}

// stalls returns everything that can keep a record from being acknowledged. No record is appended
// without the coordinator, which has to add its partition to the transaction first.
func (t *instance) stalls() []producers.WriteStall {
	all := slices.Clone(t.partitionStalls)
	for _, x := range t.coordinatorOutages {
		all = append(all, producers.WriteStall{Span: x, StallsNewRecordsUntil: x.To, RecordFraction: 1})
	}
	return all
}

// nextStalledTransaction draws the first transaction after now that sends a record into a stall, and
// returns it with that stall. The stall is nil if there is no such transaction.
func (t *instance) nextStalledTransaction(now sim.Time) (x delayedTransaction, trigger *producers.WriteStall) {
	x.stalledAt = min(t.client.RateCurve.End(), t.runEnd)
	stalls := t.stalls()
	for i := range stalls {
		s := &stalls[i]
		from := max(now, s.From)
		until := min(s.StallsNewRecordsUntil, x.stalledAt)
		if from >= until {
			continue
		}
		needed := t.random.Exp()
		if t.meanStalledChoices(timespan.Span{From: from, To: until}, s.RecordFraction) > needed {
			x.stalledAt = rounding.FirstTimeAbove(from, until, needed, func(at sim.Time) float64 {
				return t.meanStalledChoices(timespan.Span{From: from, To: at}, s.RecordFraction)
			})
			trigger = s
		}
	}
	if trigger == nil {
		return x, nil
	}
	// A transaction begins with its first record, so a cycle lasts one commit interval plus the mean
	// time between two records.
	every := t.client.Spec.CommitEvery
	rate := float64(t.client.RateCurve.Rate(x.stalledAt-1)) / float64(t.client.Spec.Instances)
	cycle := every + time.Duration(min(1/rate, x.stalledAt.Sub(now).Seconds())*float64(time.Second))
	x.sentAt = max(now, x.stalledAt.Add(-max(0, t.random.UniformDuration(0, cycle)-(cycle-every))))
	x.records = timespan.Span{From: max(now, x.sentAt.Add(every-cycle)), To: x.sentAt.Add(every)}
	x.stalledRecordsFrom = max(now, x.stalledAt.Add(every-cycle))
	x.earliestBlockAt = max(now, trigger.From.Add(-every-stallTimingError))
	return x, trigger
}

// meanStalledChoices returns how often the instance is expected to choose one of a fraction of the
// partitions for the records of a period. Without keys, it chooses once per batch.
func (t *instance) meanStalledChoices(period timespan.Span, fraction float64) float64 {
	if period.To <= period.From {
		return 0
	}
	spec := t.client.Spec
	records := t.client.OfferedRecords(period.From, period.To) / float64(spec.Instances)
	if !clientrules.FillsBatchPerPartition(spec) && fraction < rounding.AllRecordsFractionThreshold {
		records = min(records, 1+records/setup.RecordsPerFullBatch(spec))
	}
	return records * fraction
}

// flush determines which stalls a transaction waits for, and until when. trigger, if not nil, is known
// to be one of them.
func (t *instance) flush(x *delayedTransaction, trigger *producers.WriteStall) {
	x.flushedAt = x.sentAt
	for _, s := range t.stalls() {
		isTrigger := trigger != nil && s.HasSameTimesAs(trigger) && s.RecordFraction == trigger.RecordFraction
		if s.From > x.records.To || (s.StallsNewRecordsUntil <= x.stalledAt && !isTrigger) {
			continue
		}
		exposed := x.records
		if trigger != nil {
			exposed.From = max(x.stalledAt, s.From)
		}
		if isTrigger || t.meanStalledChoices(exposed, s.RecordFraction) > t.random.Exp() {
			x.stalledFraction = min(1, x.stalledFraction+s.RecordFraction)
			x.flushedAt = max(x.flushedAt, s.To)
		}
	}
	if expiresAt := x.stalledAt.Add(t.client.Spec.Config.DeliveryTimeout); expiresAt < min(x.flushedAt, t.runEnd) {
		x.flushedAt = expiresAt
		x.isAborted = true
		x.failureWay = way.FailedTransaction
	}
}

// end determines when and how a flushed transaction ends. Pending markers keep the application from
// ending a transaction or beginning the next one, just as a coordinator outage does (abortFailedTxn in
// models/batch).
func (t *instance) end(x *delayedTransaction) {
	x.decidedAt = t.coordinatorAvailableAt(max(x.flushedAt, x.records.To))
	deadline := t.coordinatorAvailableAt(x.sentAt).Add(t.client.Spec.Config.TransactionTimeout)
	timesOutAt := t.coordinatorAvailableAt(deadline).Add(t.random.UniformDuration(0, t.checkInterval))
	x.endedAt = x.decidedAt
	// A relay repeats the transaction until it commits.
	if timesOutAt < min(x.flushedAt, t.runEnd) && !t.client.Spec.HasOutbox {
		x.decidedAt = timesOutAt
		x.isAborted = true
		x.failureWay = way.TransactionTimeout
	}
	if x.isAborted {
		pendingMarkers := timespan.Span{From: x.decidedAt + 1, To: t.markersWrittenAt(x)}
		t.coordinatorOutages = timespan.Union(append(t.coordinatorOutages, pendingMarkers))
		x.endedAt = t.coordinatorAvailableAt(x.endedAt)
	}
	x.endedAt = min(x.endedAt, max(x.records.To, t.runEnd+1))
}

// coordinatorAvailableAt returns the first time from at on at which the coordinator accepts requests.
func (t *instance) coordinatorAvailableAt(at sim.Time) sim.Time {
	if i := slices.IndexFunc(t.coordinatorOutages, func(x timespan.Span) bool { return x.Contains(at) }); i >= 0 {
		return t.coordinatorOutages[i].To
	}
	return at
}

// markersWrittenAt draws when all partitions of an aborted transaction have their markers. A partition
// without a leader belongs to the transaction only if it received a record before the outage.
func (t *instance) markersWrittenAt(x *delayedTransaction) sim.Time {
	at := x.decidedAt
	withLeader := 0.0
	choices := 0.0
	for _, m := range t.markerOutages {
		switch {
		case !m.Contains(x.decidedAt):
		case m.HasLeader:
			at = max(at, m.To)
			withLeader += m.PartitionFraction
			choices += t.meanStalledChoices(x.records, m.PartitionFraction)
		case x.sentAt < m.From:
			at = max(at, m.To)
			choices += t.meanStalledChoices(timespan.Span{From: x.records.From, To: m.From}, m.PartitionFraction)
		}
	}
	// One record is known to have stalled, and any of the others may have chosen such a partition too.
	if t.random.Float64() < withLeader/t.stalledFractionAt(x.decidedAt) || t.random.Exp() < choices {
		return at
	}
	return x.decidedAt
}

// stalledFractionAt returns the fraction of the records whose partitions stall at the given time. It is
// never 0.
func (t *instance) stalledFractionAt(at sim.Time) float64 {
	fraction := backlog.Epsilon
	for _, s := range t.partitionStalls {
		if s.Contains(at) {
			fraction += s.RecordFraction
		}
	}
	return fraction
}
