package batch

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A rollingState is where a rolling restart stands.
type rollingState struct {
	next    int
	current nodeID   // broker or member being restarted, or -1
	pod     []nodeID // the members that restart together with current
	down    bool     // its process is gone and its down time runs

	finished bool
}

// noteUnfinished warns of rolling restarts that the end of the run has cut short.
func (inj *injector) noteUnfinished() {
	for i := range inj.faults.rolling {
		f := &inj.plan.spec.Faults[i]
		a, s := &inj.faults.active[i], &inj.faults.rolling[i]
		if f.Kind == scenario.RollingRestart && a.begun && !s.finished {
			done, what := s.next, "broker"
			if s.current >= 0 {
				done -= max(1, len(s.pod))
			}
			if f.Target.Kind == scenario.TargetMember {
				what = "member"
			}
			inj.warn(fmt.Sprintf("rolling_restart (line %d) was not finished when the run ended: %d of %s had restarted", f.Line, done, result.Counted(len(a.nodes), what)))
		}
	}
}

// beginRolling begins a rolling restart, or leaves it to the operator.
func (inj *injector) beginRolling(now sim.Time, i int32, f *scenario.Fault) {
	if inj.plan.spec.Operated(f) {
		inj.askOperator(f, inj.faults.active[i].nodes)
		inj.faults.rolling[i].finished = true
		return
	}
	inj.engine.Schedule(now, evRolling, sim.Entity(i), 0)
}

// onRolling is the next step of a rolling restart: stop a process, bring it back
// when its down time is over, wait until it serves, pause, go on.
func (inj *injector) onRolling(now sim.Time, i int32) {
	const look = 100 * time.Millisecond
	f := &inj.plan.spec.Faults[i]
	s := &inj.faults.rolling[i]
	a := &inj.faults.active[i]
	if s.current < 0 && s.next == len(a.nodes) {
		s.finished = true
		return
	}
	var wait time.Duration
	if f.Target.Kind == scenario.TargetMember {
		wait = inj.rollMember(now, f, a, s, look)
	} else {
		wait = inj.rollBroker(now, f, a, s, look)
	}
	inj.engine.Schedule(now.Add(wait), evRolling, sim.Entity(i), 0)
}

// rollBroker takes the next step with brokers, and returns when to look again.
func (inj *injector) rollBroker(now sim.Time, f *scenario.Fault, a *activeFault, s *rollingState, look time.Duration) time.Duration {
	switch {
	case s.current < 0 && slices.Contains(inj.faults.removed, a.nodes[s.next]):
		s.next++
	case s.current < 0:
		if b := a.nodes[s.next]; inj.net.processes[b].paused || inj.net.brokers[b].life != lifeRunning {
			break // something else broke it: whoever restarts brokers one by one waits
		}
		s.current = a.nodes[s.next]
		s.next++
		inj.cluster.noteFault(now, s.current)
		inj.servers.stopBroker(now, s.current)
	case !s.down && !inj.net.processes[s.current].up && now >= inj.net.brokers[s.current].gone:
		s.down = true
		return f.Duration
	case s.down && !inj.net.processes[s.current].up && !inj.net.brokers[s.current].quit:
		inj.servers.bringBack(now, s.current)
	case s.down && inj.net.brokers[s.current].life == lifeRunning:
		s.current, s.down = -1, false
		return f.Pause
	}
	return look
}

// rollMember takes the next step with the pods of a group, and returns when to look again. A pod that the
// autoscaler removes meanwhile is not waited for.
func (inj *injector) rollMember(now sim.Time, f *scenario.Fault, a *activeFault, s *rollingState, look time.Duration) time.Duration {
	if s.current < 0 {
		s.current, s.pod = a.nodes[s.next], inj.firstPod(a.nodes[s.next:])
		s.next += len(s.pod)
		for _, n := range s.pod {
			inj.clients.stopMember(now, inj.memberOf(n))
			inj.moveTask(now, f, n)
		}
		return look
	}
	g := inj.groupOf(inj.memberOf(s.current))
	stopped, settled := true, true
	for _, n := range s.pod {
		m := &inj.cluster.consumers.members[inj.memberOf(n)]
		stopped = stopped && m.down
		if s.down && m.down && !g.MovesTasks() && inj.cluster.consumers.scaling[m.group].wants(now, m.number) {
			inj.clients.startMember(now, inj.memberOf(n))
			settled = false
		}
		settled = settled && (m.down || m.machine.State() == groups.MemberStable)
	}
	switch {
	case !s.down && stopped:
		s.down = true
		return f.Duration + g.Startup
	case s.down && settled:
		s.current, s.down = -1, false
		return f.Pause
	}
	return look
}

// firstPod returns the leading members of a sorted list that run in the same pod.
func (inj *injector) firstPod(members []nodeID) []nodeID {
	podOf := func(n nodeID) int {
		return inj.groupOf(inj.memberOf(n)).PodOf(inj.cluster.consumers.members[inj.memberOf(n)].number)
	}
	end := 1
	for end < len(members) && podOf(members[end]) == podOf(members[0]) {
		end++
	}
	return members[:end]
}

// groupOf is the group of a member, as the scenario has it.
func (inj *injector) groupOf(i memberID) *scenario.Group {
	return &inj.plan.spec.Groups[inj.cluster.consumers.members[i].group]
}

// moveTask lets a task of Kafka Connect that has lost its worker start again when its group does that.
func (inj *injector) moveTask(now sim.Time, f *scenario.Fault, n nodeID) {
	i := inj.memberOf(n)
	if g := inj.groupOf(i); g.MovesTasks() {
		back := &inj.faults.tasks[inj.cluster.consumers.members[i].group]
		*back = g.TasksReturn(f, now.Sub(0), *back)
		inj.engine.Schedule(sim.Time(*back), evScaled, n, 0)
	}
}
