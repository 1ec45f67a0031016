package producers

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Producer simulates one producer's clients for one cluster. All of its instances behave
// identically.
type Producer struct {
	setup.Client
	CrashEffects     *CrashEffects          // nil if no instance crashes
	oversizedStreams []*recordstream.Stream // the record streams in which some records are too large
	limitedClients   []*Producer            // the merged clients for other clusters that had a backlog
	WriteStalls      WriteStalls
	recordCounts     tally.RecordCounts
	outcomesByTopic  []sendqueue.TopicOutcome // indexed like spec.TopicIndexes; nil until a topic has an outcome
	Latency          stats.Sketch
	DelayedRecords   float64         // number of delayed records that the latency sketch already includes
	DropPeriods      []timespan.Span // periods in which the producer drops new records
}

// OfferedRecords returns how many records the producer offers between two times.
func (ps *Producer) OfferedRecords(from, to sim.Time) float64 {
	return ps.RateCurve.Integral(to) - ps.RateCurve.Integral(from)
}

// GeneratedRecords returns how many records the application generates between two times, including
// those that the brokers do not accept.
func (ps *Producer) GeneratedRecords(from, to sim.Time) float64 {
	if e := ps.CrashEffects; e != nil {
		return e.GeneratedRate.Integral(to) - e.GeneratedRate.Integral(from)
	}
	if ps.Backlog == nil {
		return ps.OfferedRecords(from, to)
	}
	return ps.Backlog.OfferedRate.Integral(to) - ps.Backlog.OfferedRate.Integral(from)
}

// UnacceptedRecords returns how many of the records offered so far quotas and write limits have held back.
func (ps *Producer) UnacceptedRecords(now sim.Time) (records float64) {
	for _, c := range append([]*Producer{ps}, ps.limitedClients...) {
		if c.Backlog != nil {
			records += c.Backlog.OfferedRate.Integral(now) - c.RateCurve.Integral(now)
		}
	}
	return records
}

// StalledRecords returns how many records wait for stalled partitions now, and how many have failed since
// before, if the buffer had no limit.
func (ps *Producer) StalledRecords(before, now sim.Time) (waiting, failed float64) {
	for _, x := range ps.WriteStalls {
		if now < x.From || before >= x.To {
			continue
		}
		timeout := [...]sim.Time{
			effects.WaitsInBuffer:      sim.Time(ps.Spec.Config.DeliveryTimeout),
			effects.WaitsForCommit:     sim.Never,
			effects.FailsInTransaction: 0,
		}[x.Kind]
		joinedBy := func(at sim.Time) float64 {
			return float64(x.RecordFraction * ps.OfferedRecords(x.From, max(x.From, min(at, x.StallsNewRecordsUntil))))
		}
		if failed += joinedBy(min(now, x.To)-timeout) - joinedBy(before-timeout); now < x.To {
			waiting += joinedBy(now) - joinedBy(now-timeout)
		}
	}
	return waiting, failed
}

// UnacknowledgedRecords returns how many of the records offered so far have failed or still wait in a stall.
func (ps *Producer) UnacknowledgedRecords(now sim.Time) float64 {
	sum := ps.CrashEffects.StalledRecordsLostBy(now) + ps.RejectedRecords(now)
	for _, c := range ps.limitedClients {
		sum += c.Backlog.OfferedRate.Integral(now) - c.RateCurve.Integral(now)
	}
	for _, h := range ps.DropPeriods {
		if h.From < now {
			sum += ps.OfferedRecords(h.From, min(h.To, now))
		}
	}
	drops := timespan.Union(ps.DropPeriods)
	for _, x := range ps.WriteStalls {
		if now >= x.To {
			sum += ps.expiredRecords(&x, drops)
			continue
		}
		for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: min(now, x.StallsNewRecordsUntil)}}, drops) {
			sum += float64(x.RecordFraction * ps.OfferedRecords(admitted.From, admitted.To))
		}
	}
	return sum
}
