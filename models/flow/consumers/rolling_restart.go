package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// podCheckInterval is how often a rolling restart checks the pod that it waits for, as in the batch
// model.
const podCheckInterval = 100 * time.Millisecond

// restartPods restarts the pods of the members from first up to count, one at a time. A pod's downtime
// starts when it has exited, and the next pod follows after it has joined the group
// (advancePodRollingRestart in models/batch).
func (g *group) restartPods(f *scenario.Fault, first, count int) {
	if first >= count {
		return
	}
	end := first + 1
	for end < count && g.spec.PodOfConsumer(end) == g.spec.PodOfConsumer(first) {
		end++
	}
	continueAfter := func(at sim.Time) { g.scheduleAction(at.Add(f.Pause), func() { g.restartPods(f, end, count) }) }
	if g.spec.CanReassignConnectTasks() { // Kafka Connect decides when the tasks restart.
		var endsAt sim.Time
		for i := first; i < end; i++ {
			endsAt = g.scheduleFault(f, int32(i), g.now)
		}
		continueAfter(endsAt)
		return
	}
	schedule := func(at sim.Time, kind memberEventKind) {
		for i := first; i < end; i++ {
			g.scheduleEvent(memberEvent{at: at, member: int32(i), kind: kind})
		}
	}
	hasExited := func(i int32) bool { return !g.membership.Members[i].Up || !g.membership.Members[i].Leaving }
	hasJoined := func(i int32) bool {
		return g.failedToForm || int(i) >= g.desiredMemberCount() || g.membership.IsStable(i)
	}
	schedule(g.now, memberLeaves)
	g.awaitMembers(first, end, g.now, g.now, hasExited, func() {
		startsAt := g.now.Add(f.Duration + g.spec.Startup)
		schedule(startsAt, memberStarts)
		g.awaitMembers(first, end, startsAt, startsAt, hasJoined, func() { continueAfter(g.now) })
	})
}

// awaitMembers calls then as soon as isReady holds for the members from first up to end. The checks
// begin after the time at, and become rarer the longer it has been since the wait began.
func (g *group) awaitMembers(first, end int, since, at sim.Time, isReady func(int32) bool, then func()) {
	g.scheduleAction(at.Add(max(podCheckInterval, at.Sub(since)/setup.LagAgeToStepRatio)), func() {
		for i := first; i < end; i++ {
			if !isReady(int32(i)) {
				g.awaitMembers(first, end, since, g.now, isReady, then)
				return
			}
		}
		then()
	})
}
