package consumers

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A consumerQuota enforces a group's fetch quota and the limits that brokers put on its rate.
// Members that keep up receive all their records.
// Lagging members divide the rest of the quota in proportion to their partitions.
type consumerQuota struct {
	allowance *quota.Allowance // the group's fetch limits; nil if it has no quota
	// all record streams of the simulation, including those of other clients
	streams                      []recordstream.Stream
	readLimits, forwardingLimits effects.GroupRateLimits
	linkLimits                   effects.GroupRateLimits
	linkCause                    wait.State
	isStepLimited                bool     // a quota or limit applies in the current step
	burstCreditRecords           float64  // records that may be fetched in a burst; negative if overdrawn
	backlogAtStepStart           float64  // records waiting for lagging members when the step began
	stepBudgetRecords            float64  // records that lagging members may fetch in the step
	lastLaggingStepEnd           sim.Time // end of the last step in which a member lagged
	throttledTime                time.Duration
}

// maxRate returns the records per second that the group may consume throughout a period, or +Inf,
// and whether a quota is the tightest limit.
func (q *consumerQuota) maxRate(from, to sim.Time) (rate float64, isQuota bool) {
	rate = min(q.readLimits.MinRate(from, to), q.forwardingLimits.MinRate(from, to), q.linkLimits.MinRate(from, to))
	if q.allowance == nil {
		return rate, false
	}
	allowed := q.allowance.MinAllowedRate(q.streams, from, to)
	return min(rate, allowed), allowed <= rate
}

// causeDuring returns the state of a member that waits for the limit of maxRate.
func (q *consumerQuota) causeDuring(step timespan.Span) wait.State {
	switch rate, isQuota := q.maxRate(step.From, step.To); {
	case isQuota:
		return wait.Throttled.On(wait.Consumer)
	case rate == q.readLimits.MinRate(step.From, step.To):
		return wait.NetworkBusy.On(wait.Consumer)
	case rate == q.linkLimits.MinRate(step.From, step.To):
		return q.linkCause
	}
	return q.forwardingLimits.TightestCause(step).On(wait.Forwarder)
}

// addThrottledTime counts a step in which the quota slowed the group down.
func (q *consumerQuota) addThrottledTime(d time.Duration) { q.throttledTime += d }

// isExceededBefore reports whether the arrival rate may exceed the quota before end.
// g.arrivalsByStream must hold the peak rates up to that time.
func (q *consumerQuota) isExceededBefore(g *group, end sim.Time) bool {
	rate, _ := q.maxRate(g.now, end)
	return g.totalArrivingRecords() > rate
}

// totalArrivingRecords returns the number of records that arrive for all members in the current step.
func (g *group) totalArrivingRecords() float64 {
	sum := 0.0
	for k, n := range g.arrivalsByStream {
		sum += g.readableFractionByStream[k] * n
	}
	return sum
}

// beginStep sets the throttle of each lagging member for the next step.
func (q *consumerQuota) beginStep(g *group, next sim.Time) {
	maxRate, isQuota := q.maxRate(g.now, next)
	q.isStepLimited = !math.IsInf(maxRate, 1)
	if !q.isStepLimited {
		return
	}
	seconds := next.Sub(g.now).Seconds()
	if g.totalArrivingRecords() > maxRate*seconds {
		for i := range g.members {
			if g.recordsArrivingFor(&g.members[i]) > 0 {
				g.markLagging(int32(i))
			}
		}
	}
	window := time.Duration(0)
	if isQuota {
		window = q.allowance.BurstWindow()
	}
	// No member lagged before this step, so derive the burst credit from recent arrivals.
	if q.lastLaggingStepEnd < g.now || g.now == 0 {
		q.burstCreditRecords = window.Seconds() * maxRate
		for k := range g.streams {
			recent := g.streams[k].unabortedRecordsBetween(max(0, g.now.Add(-window)), g.now)
			q.burstCreditRecords = max(0, q.burstCreditRecords-g.readableFractionByStream[k]*recent)
		}
	}
	weights := 0.0
	q.stepBudgetRecords = maxRate*seconds - g.totalArrivingRecords()
	q.backlogAtStepStart = 0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		q.stepBudgetRecords += g.recordsArrivingFor(m)
		q.backlogAtStepStart += m.queuedRecords()
		weights += m.totalStreamShare()
	}
	// A member fetches a whole poll at once, which may overdraw the quota, but processes it over
	// many steps. The overdraft is therefore repaid gradually.
	rate := max(q.stepBudgetRecords/seconds+q.burstCreditRecords/max(seconds, 1), q.stepBudgetRecords/seconds/2,
		maxRate/float64(len(g.members)+1))
	throttled := false
	for _, i := range g.laggingMembers {
		if m := &g.members[i]; m.totalStreamShare() > 0 {
			unthrottled := g.secondsPerRecord(m)
			m.throttleSecondsPerRecord = weights / m.totalStreamShare() / rate
			throttled = throttled || m.throttleSecondsPerRecord > unthrottled
		} else if q.linkLimits != nil { // All its partitions are blocked, but its backlog must still cross the link.
			m.throttleSecondsPerRecord = float64(g.spec.MaxMembers()) / maxRate
		}
	}
	q.burstCreditRecords = min(q.burstCreditRecords, max(window.Seconds()*maxRate, q.linkCreditRecords(g)))
	if throttled && isQuota {
		q.addThrottledTime(next.Sub(g.now))
	}
}

// endStep charges the records that lagging members fetched in a step to the quota.
func (q *consumerQuota) endStep(g *group, next sim.Time) {
	if !q.isStepLimited || len(g.laggingMembers) == 0 {
		return
	}
	q.burstCreditRecords = q.burstCreditRecords + q.stepBudgetRecords - q.backlogAtStepStart
	q.lastLaggingStepEnd = next
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		q.burstCreditRecords = q.burstCreditRecords + m.queuedRecords() - g.recordsArrivingFor(m)
		m.throttleSecondsPerRecord = 0
	}
}

// totalStreamShare returns the sum of the fractions of all record streams that the member receives.
// The sum is proportional to its number of partitions.
func (m *member) totalStreamShare() float64 { return stats.Sum(m.recordFractionByStream) }

// linkCreditRecords returns how much unused throughput a group keeps from one step to the next: one
// poll per lagging member if it uses a link. Otherwise steps without a new poll would leave the link idle.
func (q *consumerQuota) linkCreditRecords(g *group) float64 {
	if q.linkLimits == nil || g.isCutOffFromSource() {
		return 0
	}
	return g.maxPollRecords() * float64(len(g.laggingMembers))
}
