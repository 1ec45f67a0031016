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

// A rollingRestartState is the progress of a rolling restart.
type rollingRestartState struct {
	next    int
	current nodeID   // broker or group member being restarted, or -1
	pod     []nodeID // all group members in the pod being restarted
	down    bool     // the process has exited and its downtime has begun

	finished bool
}

// warnOfUnfinishedRestarts warns about rolling restarts that were still in progress when the run
// ended.
func (inj *injector) warnOfUnfinishedRestarts() {
	for i := range inj.faults.rolling {
		f := &inj.topology.spec.Faults[i]
		a, s := &inj.faults.active[i], &inj.faults.rolling[i]
		if f.Kind == scenario.RollingRestart && a.started && !s.finished {
			done, noun := s.next, "broker"
			if s.current >= 0 {
				done -= max(1, len(s.pod))
			}
			if f.Target.Kind == scenario.TargetMember {
				noun = "member"
			}
			inj.warn(fmt.Sprintf("rolling_restart (line %d) was not finished when the run ended: %d of %s had restarted", f.Line, done, result.Plural(len(a.nodes), noun)))
		}
	}
}

// beginRollingRestart starts a rolling restart, or delegates it to the operator.
func (inj *injector) beginRollingRestart(now sim.Time, i int32, f *scenario.Fault) {
	if inj.topology.spec.IsOperatorRestart(f) {
		inj.requestOperatorRestart(f, inj.faults.active[i].nodes)
		inj.faults.rolling[i].finished = true
		return
	}
	inj.engine.Schedule(now, evRollingRestartStep, sim.Entity(i), 0)
}

// onRollingRestartStep advances a rolling restart. For each process in turn, it stops the process,
// restarts it after its downtime, waits until it is ready, and pauses before the next one.
func (inj *injector) onRollingRestartStep(now sim.Time, i int32) {
	const pollInterval = 100 * time.Millisecond
	f := &inj.topology.spec.Faults[i]
	s := &inj.faults.rolling[i]
	a := &inj.faults.active[i]
	if s.current < 0 && s.next == len(a.nodes) {
		s.finished = true
		return
	}
	var wait time.Duration
	if f.Target.Kind == scenario.TargetMember {
		wait = inj.stepPodRestart(now, f, a, s, pollInterval)
	} else {
		wait = inj.stepBrokerRestart(now, f, a, s, pollInterval)
	}
	inj.engine.Schedule(now.Add(wait), evRollingRestartStep, sim.Entity(i), 0)
}

// stepBrokerRestart advances a rolling restart of brokers and returns the delay until the next
// step.
func (inj *injector) stepBrokerRestart(now sim.Time, f *scenario.Fault, a *activeFault, s *rollingRestartState, pollInterval time.Duration) time.Duration {
	switch {
	case s.current < 0 && slices.Contains(inj.faults.removedBrokers, a.nodes[s.next]):
		s.next++
	case s.current < 0:
		if b := a.nodes[s.next]; inj.net.processes[b].paused || inj.net.brokers[b].state != brokerRunning {
			break // the next broker is unhealthy, so wait for it to recover
		}
		s.current = a.nodes[s.next]
		s.next++
		inj.cluster.trackBrokerFailure(now, s.current)
		inj.servers.stopBroker(now, s.current)
	case !s.down && !inj.net.processes[s.current].up && now >= inj.net.brokers[s.current].exitedAt:
		s.down = true
		return f.Duration
	case s.down && !inj.net.processes[s.current].up && !inj.net.brokers[s.current].registrationFailed:
		inj.servers.restartBroker(now, s.current)
	case s.down && inj.net.brokers[s.current].state == brokerRunning:
		s.current, s.down = -1, false
		return f.Pause
	}
	return pollInterval
}

// stepPodRestart advances a rolling restart of a group's pods and returns the delay until the next
// step. It does not wait for a pod that the autoscaler has removed in the meantime.
func (inj *injector) stepPodRestart(now sim.Time, f *scenario.Fault, a *activeFault, s *rollingRestartState, pollInterval time.Duration) time.Duration {
	if s.current < 0 {
		s.current, s.pod = a.nodes[s.next], inj.firstPod(a.nodes[s.next:])
		s.next += len(s.pod)
		for _, n := range s.pod {
			inj.clients.stopMember(now, inj.memberOf(n))
			inj.rescheduleConnectTask(now, f, n)
		}
		return pollInterval
	}
	g := inj.groupOf(inj.memberOf(s.current))
	stopped, settled := true, true
	for _, n := range s.pod {
		m := &inj.cluster.consumers.members[inj.memberOf(n)]
		stopped = stopped && m.down
		if s.down && m.down && !g.CanReassignConnectTasks() && inj.cluster.consumers.scaling[m.group].shouldRun(now, m.number) {
			inj.clients.startMember(now, inj.memberOf(n))
			settled = false
		}
		settled = settled && (m.down || m.stateMachine.State() == groups.MemberStable)
	}
	switch {
	case !s.down && stopped:
		s.down = true
		return f.Duration + g.Startup
	case s.down && settled:
		s.current, s.down = -1, false
		return f.Pause
	}
	return pollInterval
}

// firstPod returns the prefix of a sorted list of members that run in the same pod.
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

// groupOf returns the scenario's definition of a member's group.
func (inj *injector) groupOf(i memberID) *scenario.Group {
	return &inj.topology.spec.Groups[inj.cluster.consumers.members[i].group]
}

// rescheduleConnectTask schedules the restart of a Kafka Connect task that has lost its worker, for
// when the Connect cluster reassigns it. It does nothing for other groups.
func (inj *injector) rescheduleConnectTask(now sim.Time, f *scenario.Fault, n nodeID) {
	i := inj.memberOf(n)
	if g := inj.groupOf(i); g.CanReassignConnectTasks() {
		restartAt := &inj.faults.connectRestartAt[inj.cluster.consumers.members[i].group]
		*restartAt = g.TaskRestartTime(f, now.Sub(0), *restartAt)
		inj.engine.Schedule(sim.Time(*restartAt), evReconcileMember, n, 0)
	}
}
