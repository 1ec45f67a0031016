package producers

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Producer simulates one producer's clients for one cluster. All of its instances behave
// identically.
type Producer struct {
	setup.Client
	crashEffects             *crashEffects          // nil if no instance crashes
	oversizedStreams         []*recordstream.Stream // the record streams in which some records are too large
	limitedClients           []*Producer            // the merged clients for other clusters that had a backlog
	WriteStalls              WriteStalls
	recordCounts             tally.RecordCounts
	droppedWays, expiredWays way.Counts         // expiredWays leaves out the oversized records
	oversizedWaysByTopic     map[int]way.Counts // by position among the producer's topics
	// indexed like spec.TopicIndexes; nil until a topic has an outcome
	outcomesByTopic []sendqueue.TopicOutcome
	latency         stats.Sketch
	waits           LatencyWaits         // explains latency; all clients of a producer share the distribution
	synchronous     *synchronousProducer // nil unless the producer waits for each acknowledgement
	delayedRecords  float64              // number of delayed records that the latency sketch already includes
	dropPeriods     []timespan.Span      // periods in which the producer drops new records
}

// OfferedRecords returns how many records the producer offers between two times.
func (p *Producer) OfferedRecords(from, to sim.Time) float64 {
	return p.RateCurve.Integral(to) - p.RateCurve.Integral(from)
}

// generatedRecords returns how many records the application generates between two times, including
// those that the brokers do not accept.
func (p *Producer) generatedRecords(from, to sim.Time) float64 {
	if e := p.crashEffects; e != nil {
		return e.generatedRate.Integral(to) - e.generatedRate.Integral(from)
	}
	if p.Backlog == nil {
		return p.OfferedRecords(from, to)
	}
	return p.Backlog.OfferedRate.Integral(to) - p.Backlog.OfferedRate.Integral(from)
}

// unacceptedRecords returns how many of the records offered so far quotas and write limits have held back.
func (p *Producer) unacceptedRecords(now sim.Time) (records float64) {
	for _, c := range append([]*Producer{p}, p.limitedClients...) {
		if c.Backlog != nil {
			records += c.Backlog.OfferedRate.Integral(now) - c.RateCurve.Integral(now)
		}
	}
	return records
}

// stalledRecords returns how many records wait for stalled partitions now, and how many have failed since
// before, if the buffer had no limit.
func (p *Producer) stalledRecords(before, now sim.Time) (waiting, failed float64) {
	for _, x := range p.WriteStalls {
		if now < x.From || before >= x.To {
			continue
		}
		timeout := [...]sim.Time{
			effects.WaitsInBuffer:      sim.Time(p.Spec.Config.DeliveryTimeout),
			effects.WaitsForCommit:     sim.Never,
			effects.FailsInTransaction: 0,
			effects.FailsInClient:      0,
		}[x.kind]
		joinedBy := func(at sim.Time) float64 {
			return float64(x.RecordFraction * p.OfferedRecords(x.From, max(x.From, min(at, x.StallsNewRecordsUntil))))
		}
		failed += joinedBy(min(now, x.To)-timeout) - joinedBy(before-timeout)
		if now < x.To {
			waiting += joinedBy(now) - joinedBy(now-timeout)
		}
	}
	return waiting, failed
}

// unacknowledgedRecords returns how many of the records offered so far have failed or still wait in a stall.
func (p *Producer) unacknowledgedRecords(now sim.Time) float64 {
	sum := p.crashEffects.stalledRecordsLostBy(now) + p.rejectedRecords(now)
	for _, c := range p.limitedClients {
		sum += c.Backlog.OfferedRate.Integral(now) - c.RateCurve.Integral(now)
	}
	for _, h := range p.dropPeriods {
		if h.From < now {
			sum += p.OfferedRecords(h.From, min(h.To, now))
		}
	}
	drops := timespan.Union(p.dropPeriods)
	for i := range p.WriteStalls {
		x := &p.WriteStalls[i]
		if now >= x.To {
			sum += p.expiredRecords(x, drops)
			continue
		}
		if now <= x.From {
			continue
		}
		for _, admitted := range timespan.Subtract([]timespan.Span{
			{From: x.From, To: min(now, x.StallsNewRecordsUntil)},
		}, drops) {
			sum += float64(x.RecordFraction * p.OfferedRecords(admitted.From, admitted.To))
		}
	}
	return sum
}
