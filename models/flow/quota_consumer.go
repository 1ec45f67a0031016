package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A consumerQuota enforces a group's fetch quota. Members that keep up receive all their records.
// Lagging members divide the rest of the quota in proportion to their partitions.
type consumerQuota struct {
	allowance       *quotaAllowance // nil if the group has no quota
	streams         []stream        // all streams of the simulation
	credit          float64         // records that may be fetched in a burst; negative if overdrawn
	backlogAtStart  float64         // records waiting for lagging members when the step began
	stepBudget      float64         // records that lagging members may fetch in the step
	lastLaggingStep sim.Time        // end of the last step in which a member lagged
	throttledTime   time.Duration
}

// isExceededBefore reports whether the arrival rate may exceed the quota before end. g.arrivals
// must hold the peak rates up to that time.
func (r *consumerQuota) isExceededBefore(g *consumerGroup, end sim.Time) bool {
	return r.allowance != nil && g.totalArrivals() > r.allowance.minAllowedRate(r.streams, g.now, end)
}

// totalArrivals returns the number of records that arrive for all members in the current step.
func (g *consumerGroup) totalArrivals() float64 {
	sum := 0.0
	for k, n := range g.arrivals {
		sum += g.readableShare[k] * n
	}
	return sum
}

// beginStep sets the throttle of each lagging member for the next step.
func (r *consumerQuota) beginStep(g *consumerGroup, next sim.Time) {
	if r.allowance == nil {
		return
	}
	seconds, maxRate := next.Sub(g.now).Seconds(), r.allowance.minAllowedRate(r.streams, g.now, next)
	if g.totalArrivals() > maxRate*seconds {
		for i := range g.members {
			if g.arrivalsFor(&g.members[i]) > 0 {
				g.markLagging(int32(i))
			}
		}
	}
	window := r.allowance.burstWindow
	if r.lastLaggingStep < g.now || g.now == 0 { // no member lagged, so brokers have counted only the arrivals
		r.credit = window.Seconds() * maxRate
		for k := range g.streams {
			r.credit = max(0, r.credit-g.readableShare[k]*g.streams[k].records(max(0, g.now.Add(-window)), g.now))
		}
	}
	weights := 0.0
	r.stepBudget, r.backlogAtStart = maxRate*seconds-g.totalArrivals(), 0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		r.stepBudget, r.backlogAtStart, weights = r.stepBudget+g.arrivalsFor(m), r.backlogAtStart+m.queuedRecords(), weights+m.totalWeight()
	}
	// A poll is fetched at once but processed over many steps, so an overdraft is repaid gradually.
	rate := max(r.stepBudget/seconds+r.credit/max(seconds, 1), r.stepBudget/seconds/2, maxRate/float64(len(g.members)+1))
	throttled := false
	for _, i := range g.laggingMembers {
		if m := &g.members[i]; m.totalWeight() > 0 {
			unthrottled := g.secondsPerRecord(m)
			m.throttleSeconds = weights / m.totalWeight() / rate
			throttled = throttled || m.throttleSeconds > unthrottled
		}
	}
	if r.credit = min(r.credit, window.Seconds()*maxRate); throttled {
		r.throttledTime += next.Sub(g.now)
	}
}

// endStep charges the records that lagging members fetched in a step to the quota.
func (r *consumerQuota) endStep(g *consumerGroup, next sim.Time) {
	if r.allowance == nil || len(g.laggingMembers) == 0 {
		return
	}
	r.credit, r.lastLaggingStep = r.credit+r.stepBudget-r.backlogAtStart, next
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		r.credit, m.throttleSeconds = r.credit+m.queuedRecords()-g.arrivalsFor(m), 0
	}
}

// totalWeight returns the sum of the member's stream shares, which is proportional to its number of
// partitions.
func (m *consumer) totalWeight() float64 {
	sum := 0.0
	for _, w := range m.weights {
		sum += w
	}
	return sum
}
