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
func (g *Group) restartPods(f *scenario.Fault, first, count int) {
	if first >= count {
		return
	}
	end := first + 1
	for end < count && g.Spec.PodOfConsumer(end) == g.Spec.PodOfConsumer(first) {
		end++
	}
	continueAfter := func(at sim.Time) { g.scheduleAction(at.Add(f.Pause), func() { g.restartPods(f, end, count) }) }
	if g.Spec.CanReassignConnectTasks() { // Kafka Connect decides when the tasks restart.
		var endsAt sim.Time
		for i := first; i < end; i++ {
			endsAt = g.scheduleFault(f, int32(i), g.Now)
		}
		continueAfter(endsAt)
		return
	}
	schedule := func(at sim.Time, kind memberEventKind) {
		for i := first; i < end; i++ {
			g.scheduleEvent(memberEvent{at: at, member: int32(i), kind: kind})
		}
	}
	hasExited := func(i int32) bool { return !g.Membership.Members[i].Up || !g.Membership.Members[i].Leaving }
	hasJoined := func(i int32) bool {
		return g.failedToForm || int(i) >= g.desiredMemberCount() || g.Membership.IsStable(i)
	}
	schedule(g.Now, memberLeaves)
	g.awaitMembers(first, end, g.Now, g.Now, hasExited, func() {
		startsAt := g.Now.Add(f.Duration + g.Spec.Startup)
		schedule(startsAt, memberStarts)
		g.awaitMembers(first, end, startsAt, startsAt, hasJoined, func() { continueAfter(g.Now) })
	})
}

// awaitMembers calls then as soon as isReady holds for the members from first up to end. The checks
// begin after the time at, and become rarer the longer it has been since the wait began.
func (g *Group) awaitMembers(first, end int, since, at sim.Time, isReady func(int32) bool, then func()) {
	g.scheduleAction(at.Add(max(podCheckInterval, at.Sub(since)/setup.LagAgeToStepRatio)), func() {
		for i := first; i < end; i++ {
			if !isReady(int32(i)) {
				g.awaitMembers(first, end, since, g.Now, isReady, then)
				return
			}
		}
		then()
	})
}
