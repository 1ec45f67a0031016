package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupScaler holds a group's desired size and the autoscaler that sets it. The topology has a
// slot for every potential member, and those with the lowest numbers run. The newest members are
// therefore removed first, just as Kubernetes first removes pods that are not ready and then those
// that have been ready for the shortest time (pkg/controller/controller_utils.go,
// ActivePodsWithRanks).
type groupScaler struct {
	group          int
	scaler         autoscale.Scaler // nil if the group has no autoscaler
	desiredMembers int              // always a whole number of pods
	startedAt      []sim.Time       // per member: when its process has finished starting
	history        autoscale.History

	view           autoscale.GroupState
	lastPollAt     sim.Time
	workAtLastPoll processingTotals // the group's processing totals at lastPollAt
}

// processingTotals holds the records processed and the time spent processing since the run began.
type processingTotals struct {
	records  int64
	busyTime time.Duration
}

// newGroupScaler returns the scaling state of a group at its initial size.
func newGroupScaler(spec *scenario.Group, group int, seed uint64) groupScaler {
	s := groupScaler{group: group, desiredMembers: spec.Members, startedAt: make([]sim.Time, spec.MaxMembers()), lastPollAt: sim.Time(prologueDuration)}
	if a := spec.Autoscaler; a != nil {
		s.scaler = autoscale.NewForGroup(spec.Name, a, seed)
	}
	return s
}

// schedulePoll schedules the autoscaler's next evaluation.
func (s *groupScaler) schedulePoll(w *world) {
	if s.scaler != nil {
		w.engine.Schedule(sim.Time(prologueDuration).Add(s.scaler.Next()), evAutoscalerPoll, sim.Entity(s.group), 0)
	}
}

// poll evaluates the autoscaler on the group's current metrics and applies its decision.
func (s *groupScaler) poll(w *world, now sim.Time) {
	s.updateView(w, now)
	d := s.scaler.Evaluate(&s.view)
	s.history.Add(now.Sub(sim.Time(prologueDuration)), s.view.Members, d)
	s.scaleTo(w, now, d.Members)
	s.schedulePoll(w)
}

// scaleTo sets the group's number of pods. A paused member reacts only when it resumes.
func (s *groupScaler) scaleTo(w *world, now sim.Time, pods int) {
	g := &w.topology.spec.Groups[s.group]
	pods = min(pods, g.MaxPods())
	before := g.PodsFor(s.desiredMembers)
	s.desiredMembers = pods * g.ConsumersPerPod()
	first := w.topology.firstMemberNode + w.topology.groups[s.group].firstMember
	for n := before; n < pods; n++ {
		m := nodes.Member{Group: s.group, Index: n}
		w.injector.startPod(w.cluster.consumers.nodePools.Schedule(now, m), m)
	}
	for n := before - 1; n >= pods; n-- {
		for i := range g.ConsumersOf(n) {
			w.engine.Schedule(now, evReconcileMember, sim.Entity(first+i), 0)
		}
		if next, moved := w.cluster.consumers.nodePools.Release(now, nodes.Member{Group: s.group, Index: n}); moved {
			w.injector.startPod(next.At, next.Member)
		}
	}
}

// shouldRun reports whether the member with the given number should be running at now.
func (s *groupScaler) shouldRun(now sim.Time, number int) bool {
	return number < s.desiredMembers && s.startedAt[number] <= now
}

// reconcileMember starts or stops a member to match the desired size. A member that is still
// closing restarts once it has stopped, and a surplus member that has not started yet never starts.
func (s *groupScaler) reconcileMember(w *world, now sim.Time, i memberID) {
	m := &w.cluster.consumers.members[i]
	switch {
	case s.shouldRun(now, m.number):
		w.clients.startMemberIfWanted(now, i)
	case m.number >= s.desiredMembers:
		m.restartAfterClose = false
		w.clients.stopMember(now, i)
	}
}

// updateView collects the autoscaler's inputs: the offsets that an admin client would see and the
// metrics that the members report.
func (s *groupScaler) updateView(w *world, now sim.Time) {
	v, g := &s.view, &w.topology.spec.Groups[s.group]
	v.Members, v.ReadyMembers, v.ProcessedPerSecond, v.Utilization = g.PodsFor(s.desiredMembers), 0, 0, 0
	_, v.LagTime = w.cluster.currentLag(now, s.group)
	s.collectOffsets(w)
	var done processingTotals
	uptime := time.Duration(0) // summed over running members since the last poll
	gp := &w.topology.groups[s.group]
	for n := range gp.maxMembers {
		m := &w.cluster.consumers.members[gp.firstMember+n]
		done.add(m.totalsAt(now))
		if !m.down && m.stopStage == notStopping {
			v.ReadyMembers++
			uptime += now.Sub(max(s.lastPollAt, s.startedAt[n]))
		}
	}
	v.ReadyMembers = g.PodsFor(v.ReadyMembers)
	if elapsed := now.Sub(s.lastPollAt); elapsed > 0 {
		v.ProcessedPerSecond = float64(done.records-s.workAtLastPoll.records) / elapsed.Seconds()
	}
	if uptime > 0 {
		v.Utilization = min(1, float64(done.busyTime-s.workAtLastPoll.busyTime)/float64(uptime))
	}
	s.lastPollAt, s.workAtLastPoll = now, done
}

// collectOffsets gathers the offsets that brokers report for the group. Leaderless partitions are
// omitted, and nothing is reported while the group has no coordinator.
func (s *groupScaler) collectOffsets(w *world) {
	v := &s.view
	v.Partitions = v.Partitions[:0]
	g := &w.cluster.consumers.groups[s.group]
	if g.coordinator < 0 {
		return
	}
	for flat, at := range w.topology.groups[s.group].partitions {
		if rep, led := w.cluster.leaderOf(at.partition); led && !w.isNotYetAdded(at.partition) {
			v.Partitions = append(v.Partitions, autoscale.PartitionOffsets{
				Start: int64(rep.log.start), End: int64(rep.hw), Committed: int64(g.committedOffsets[flat]),
			})
		}
	}
}

// scalingDecisions returns the decisions of all autoscalers.
func scalingDecisions(spec *scenario.Spec, groups []groupScaler) []result.Decision {
	records := make([]autoscale.History, 0, len(groups))
	for g := range groups {
		records = append(records, groups[g].history)
	}
	return result.CollectDecisions(spec, records)
}

func (e *processingTotals) add(o processingTotals) {
	e.records += o.records
	e.busyTime += o.busyTime
}

// totalsAt returns a member's processing totals at now, including the poll that it is processing.
func (m *memberState) totalsAt(now sim.Time) processingTotals {
	e := m.priorWork
	if m.processing && now > m.processingStart {
		e.busyTime += now.Sub(m.processingStart)
		for k := range m.polledRecords {
			if m.processingStart.Add(m.polledRecords[k].finishDelay) <= now && m.polledRecords[k].result != attemptPostponed {
				e.records++
			}
		}
	}
	return e
}
