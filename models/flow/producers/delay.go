package producers

import (
	"github.com/kafkasim/kafkasim/sim"
)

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

// addBacklogEffects adds the losses and latency caused by a backlog to those caused by incidents.
func (ps *Producer) addBacklogEffects() {
	h := ps.Backlog
	if h == nil {
		return
	}
	ps.recordCounts.LostToFullBuffer += int64(h.DroppedRecords)
	ps.recordCounts.LostExpired += int64(h.ExpiredRecords)
	ps.recordCounts.InFlightAtEnd += int64(h.QueuedRecords)
	ps.recordCounts.WrittenButReportedFailed += int64(h.PhantomRecords)
	for position, o := range h.OutcomesByTopic {
		ps.outcomesOfTopic(position).AddScaled(o, 1)
	}
	ps.Latency.Merge(&h.Latency)
	ps.DelayedRecords += h.DelayedRecords
}

// MinRetainedLagWeight is the smallest fraction of a group's own lag distribution that remains after
// producer delays are added. It preserves the group's highest lag.
const MinRetainedLagWeight = 1e-3
