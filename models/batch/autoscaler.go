package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupScaler holds a consumer group's desired size and the autoscaler that sets it. The topology
// numbers every member that the group could ever have, and the members with the lowest numbers run.
// The newest members are therefore removed first. Kubernetes likewise first removes pods that are
// not ready, and then those that have been ready for the shortest time
// (pkg/controller/controller_utils.go, ActivePodsWithRanks).
type groupScaler struct {
	groupIndex         int
	autoscaler         autoscale.Scaler // decides the size of the consumer group; nil if the group has no autoscaler
	desiredMemberCount int              // target number of consumers; always a multiple of the consumers per pod
	readyAtByMember    []sim.Time       // per member: the time at which its process finishes starting
	decisionHistory    autoscale.History
	deployment         *zones.Deployment // zones of the group's pods; nil if no zone outage affects them

	autoscalerInput  autoscale.GroupState
	lastEvaluationAt sim.Time
	// the group's processed records and busy time at the autoscaler's last evaluation
	totalsAtLastEvaluation processingTotals
}

// processingTotals holds the records processed and the time spent processing since the run began.
type processingTotals struct {
	recordCount int64
	busyTime    time.Duration // time spent in polls, including waits
	cpuTime     time.Duration // time spent computing, summed over the threads
}

// newGroupScaler returns the scaling state of a group at its initial size.
func newGroupScaler(spec *scenario.Group, group int, seed uint64) groupScaler {
	s := groupScaler{
		groupIndex:         group,
		desiredMemberCount: spec.Members,
		readyAtByMember:    make([]sim.Time, spec.MaxMembers()),
		lastEvaluationAt:   sim.Time(prologueDuration),
	}
	if a := spec.Autoscaler; a != nil {
		s.autoscaler = autoscale.NewForGroup(spec.Name, a, seed)
	}
	return s
}

// scheduleNextEvaluation schedules the autoscaler's next evaluation.
func (s *groupScaler) scheduleNextEvaluation(w *world) {
	if s.autoscaler != nil {
		w.engine.Schedule(sim.Time(prologueDuration).Add(s.autoscaler.NextEvaluationAt()), evAutoscalerPoll,
			sim.Entity(s.groupIndex), 0)
	}
}

// evaluateAndScale evaluates the autoscaler on the group's current metrics and applies its decision.
func (s *groupScaler) evaluateAndScale(w *world, now sim.Time) {
	if w.cluster.consumers.groups[s.groupIndex].isSuspended { // Only the autoscaler's timer runs.
		pods := w.topology.spec.Groups[s.groupIndex].PodCountForConsumers(s.desiredMemberCount)
		s.autoscaler.Evaluate(&autoscale.GroupState{RequestedMembers: pods, ReadyMembers: pods})
		s.lastEvaluationAt = now
		s.scheduleNextEvaluation(w)
		return
	}
	s.updateAutoscalerInput(w, now)
	d := s.autoscaler.Evaluate(&s.autoscalerInput)
	s.decisionHistory.AddIfChanged(now.Sub(sim.Time(prologueDuration)), s.autoscalerInput.RequestedMembers, d)
	s.scaleTo(w, now, d.Members)
	s.scheduleNextEvaluation(w)
}

// scaleTo sets the group's number of pods. A paused member reacts only when it resumes.
func (s *groupScaler) scaleTo(w *world, now sim.Time, pods int) {
	g := &w.topology.spec.Groups[s.groupIndex]
	pods = min(pods, g.MaxPods())
	before := g.PodCountForConsumers(s.desiredMemberCount)
	s.desiredMemberCount = pods * g.ConsumersPerPod()
	first := w.topology.firstMemberNode + w.topology.groups[s.groupIndex].firstMember
	for n := before; n < pods; n++ {
		m := nodes.PodID{GroupIndex: s.groupIndex, PodIndex: n}
		s.deployment.PlacePod(n, timeSinceScenarioStart(now))
		w.injector.schedulePodStart(w.cluster.consumers.nodePools.SchedulePod(now, m), m)
	}
	for n := before - 1; n >= pods; n-- {
		for i := range g.ConsumersOfPod(n) {
			w.engine.Schedule(now, evStartOrStopScaledMember, sim.Entity(first+i), 0)
		}
		next, moved := w.cluster.consumers.nodePools.ReleasePod(now, nodes.PodID{GroupIndex: s.groupIndex, PodIndex: n})
		if moved {
			w.injector.schedulePodStart(next.NodeReadyAt, next.PodID)
		}
	}
}

// shouldMemberRun reports whether the member with the given number should be running at now.
func (s *groupScaler) shouldMemberRun(now sim.Time, number int) bool {
	return number < s.desiredMemberCount && s.readyAtByMember[number] <= now
}

// reconcileMember starts or stops a member to match the desired size. A member that is still
// closing restarts once it has stopped, and a surplus member that has not started yet never starts.
func (s *groupScaler) reconcileMember(w *world, now sim.Time, i memberID) {
	m := &w.cluster.consumers.members[i]
	switch {
	case s.shouldMemberRun(now, m.indexInGroup):
		w.clients.startMemberUnlessScaledDown(now, i)
	case m.indexInGroup >= s.desiredMemberCount:
		m.restartAfterClose = false
		w.clients.stopMember(now, i)
	}
}

// updateAutoscalerInput collects the autoscaler's inputs: the offsets that an admin client would see and the
// metrics that the members report.
func (s *groupScaler) updateAutoscalerInput(w *world, now sim.Time) {
	v := &s.autoscalerInput
	g := &w.topology.spec.Groups[s.groupIndex]
	v.RequestedMembers = g.PodCountForConsumers(s.desiredMemberCount)
	v.ReadyMembers = 0
	v.ProcessedRecordsPerSecond = 0
	v.Utilization = 0
	v.CPUUtilization = 0
	_, v.OldestRecordAge = w.cluster.currentLag(now, s.groupIndex)
	s.collectOffsets(w)
	var done processingTotals
	uptime := time.Duration(0) // total running time of the members since the autoscaler's last evaluation
	gp := &w.topology.groups[s.groupIndex]
	for n := range gp.maxMembers {
		m := &w.cluster.consumers.members[gp.firstMember+n]
		done.add(m.processingTotalsAt(now))
		if !m.down && m.stopStage == notStopping {
			v.ReadyMembers++
			uptime += now.Sub(max(s.lastEvaluationAt, s.readyAtByMember[n]))
		}
	}
	v.ReadyMembers = g.PodCountForConsumers(v.ReadyMembers)
	if elapsed := now.Sub(s.lastEvaluationAt); elapsed > 0 {
		v.ProcessedRecordsPerSecond = float64(done.recordCount-s.totalsAtLastEvaluation.recordCount) / elapsed.Seconds()
	}
	if uptime > 0 {
		v.Utilization = min(1, float64(done.busyTime-s.totalsAtLastEvaluation.busyTime)/float64(uptime))
		computing := float64(done.cpuTime-s.totalsAtLastEvaluation.cpuTime) / float64(uptime) /
			float64(max(1, g.Processing.Threads))
		v.CPUUtilization = g.Autoscaler.CPUUsage(v.Utilization, min(1, max(0, computing)))
	}
	s.lastEvaluationAt = now
	s.totalsAtLastEvaluation = done
}

// collectOffsets gathers the offsets that brokers report for the group. Leaderless partitions are
// omitted, and nothing is reported while the group has no coordinator.
func (s *groupScaler) collectOffsets(w *world) {
	v := &s.autoscalerInput
	v.Partitions = v.Partitions[:0]
	v.LeaderlessTopics = v.LeaderlessTopics[:0]
	g := &w.cluster.consumers.groups[s.groupIndex]
	if g.coordinator < 0 { // The offsets topic may not even exist.
		v.HasMissingOffsets = true
		return
	}

	_, hasCoordinator := w.cluster.leaderOf(g.offsetsPartition)
	v.HasMissingOffsets = !hasCoordinator
	gp := &w.topology.groups[s.groupIndex]
	for partitionIndex, at := range gp.partitions {
		if w.isPartitionNotYetCreated(at.partition) {
			continue
		}
		topic := at.subscriptionIndex - gp.firstSubscriptionIndex
		if w.cluster.metrics.partitions[at.partition].Leaderless { // This includes a dead leader that is not fenced yet.
			v.LeaderlessTopics = append(v.LeaderlessTopics, topic)
		}
		if rep, hasLeader := w.cluster.leaderOf(at.partition); hasLeader {
			v.Partitions = append(v.Partitions, autoscale.PartitionOffsets{
				TopicIndex: topic,
				LogStart:   int64(rep.log.startOffset),
				LogEnd:     int64(rep.highWatermark),
				Committed:  int64(g.committedOffsets[partitionIndex]),
			})
		}
	}
}

// scalingDecisions returns the decisions of all autoscalers.
func scalingDecisions(spec *scenario.Spec, groups []groupScaler) []result.Decision {
	histories := make([]autoscale.History, 0, len(groups))
	for g := range groups {
		histories = append(histories, groups[g].decisionHistory)
	}
	return result.CollectScalingDecisions(spec, histories)
}

func (t *processingTotals) add(o processingTotals) {
	t.recordCount += o.recordCount
	t.busyTime += o.busyTime
	t.cpuTime += o.cpuTime
}

// processingTotalsAt returns a member's processing totals at now, including the poll that it is processing.
func (m *memberState) processingTotalsAt(now sim.Time) processingTotals {
	totals := m.workBeforeCurrentPoll
	if m.isProcessing && now > m.processingStart {
		totals.busyTime += now.Sub(m.processingStart)
		totals.cpuTime += m.clientTimeForPoll()
		elapsed := now.Sub(m.processingStart)
		for k := range m.polledRecords {
			r := &m.polledRecords[k]
			totals.cpuTime += r.computeTimeUntil(elapsed)
			if r.result != attemptPostponed {
				totals.recordCount += int64(r.finishedCount(elapsed))
			}
		}
	}
	return totals
}
