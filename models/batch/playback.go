package batch

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// regularSceneSamples is the number of evenly spaced samples while producers generate load.
	regularSceneSamples = 150
	// maxObjectsSampledPerStep limits the additional samples between two regular ones, so that the
	// cost of a burst of metadata changes is linear in the size of the cluster.
	maxObjectsSampledPerStep = 20_000
)

// A sceneRecorder samples the state of a run at regular times, and after each event that changes a
// process, a partition's metadata or a group. Its event log has no traffic. It never changes the
// simulation state.
type sceneRecorder struct {
	*eventLogRecorder
	names           *scenario.Spec
	scene           *playback.Scene
	losses          *lossRecorder
	lastProcessKind map[int32]eventlog.ProcessEventKind // latest event of each node
	seenProcesses   int                                 // number of ProcessEvents in lastProcessKind
}

// RecordScene is like Run, but also returns the run's state over time and its injected faults.
// names is the model's scenario, or a copy of it with other names.
func (r *Runner) RecordScene(
	ctx context.Context,
	runIndex int,
	names *scenario.Spec,
) (result.Replication, *playback.Scene, []scenario.Fault, error) {
	s := &sceneRecorder{
		eventLogRecorder: newEventLogRecorder(),
		names:            names,
		scene:            playback.NewScene(names),
		lastProcessKind:  map[int32]eventlog.ProcessEventKind{},
	}
	s.runEvents = s.runAndSample
	s.losses = newLossRecorder(s.eventLogRecorder, len(r.model.prepared.topology.partitions))
	out, err := r.run(ctx, runIndex, recorderHooks{recorder: s.eventLogRecorder, lossRecorder: s.losses})
	if err != nil {
		return out, nil, nil, err
	}
	end := playback.MillisOf(timeSinceScenarioStart(s.world.engine.Now()))
	s.scene.End = max(1, end)
	s.addUncleanElections()
	s.losses.countRemaining()
	s.losses.tally.addTo(s.scene, end)
	s.addUntrackedEvents()
	return out, s.scene, s.world.topology.standbyGroups.RemoveFrom(s.Spec).Faults, nil
}

// runAndSample dispatches events until the run ends or ctx is done.
func (s *sceneRecorder) runAndSample(ctx context.Context) {
	w := s.world
	s.addPartitions()
	next := time.Duration(0)
	seen := 0
	extraSamples := 0
	for n := 0; !w.runFinished && w.dispatchNextEvent(); n++ {
		if n%eventsPerContextCheck == 0 && w.reportProgress(ctx) != nil {
			return
		}
		changes := len(s.ProcessEvents) + len(s.Faults) + len(s.PartitionChanges) + len(s.BrokerRegistrationChanges) +
			len(s.ControllerChanges) + len(s.GroupStateChanges) + len(s.AssignmentChanges)
		at := timeSinceScenarioStart(w.engine.Now())
		switch {
		case at >= next || w.runFinished:
			next = at + max(s.Spec.Duration, at)/regularSceneSamples // A long drain gets fewer samples.
			extraSamples = 4 + maxObjectsSampledPerStep/(len(s.Partitions)+len(s.Members)+len(s.Producers)+1)
		case changes != seen && extraSamples > 0:
			extraSamples--
		default:
			continue
		}
		seen = changes
		s.sample(w.engine.Now(), playback.MillisOf(at))
	}
}

// addPartitions adds the partitions of the scenario's topics, which precede internal and retry topics.
func (s *sceneRecorder) addPartitions() {
	for i, p := range s.world.topology.partitions {
		if p.topicIndex >= len(s.names.Topics) {
			break
		}
		var brokers []int
		for _, id := range s.world.cluster.replicaAssignments[i] {
			brokers = append(brokers, s.world.topology.serverID(nodeID(id)-1))
		}
		s.scene.Partitions = append(s.scene.Partitions,
			playback.NewPartition(s.names, p.topicIndex, p.numberInTopic, brokers))
	}
}

func (s *sceneRecorder) sample(now sim.Time, at playback.Millis) {
	s.losses.takeEvents()
	for ; s.seenProcesses < len(s.ProcessEvents); s.seenProcesses++ {
		e := &s.ProcessEvents[s.seenProcesses]
		s.lastProcessKind[e.Node] = e.Kind
	}
	impaired := s.impairedNodes()
	control := &s.world.cluster.controlPlane
	for n := range s.scene.Nodes {
		node := &s.scene.Nodes[n]
		node.State.Set(at, s.serverState(nodeID(n), impaired[int32(n)]))
		node.ActiveController.SetFlag(at, s.world.cluster.controllersOf(nodeID(n)).activeController == nodeID(n))
		node.Fenced.SetFlag(at, !node.IsControllerOnly && control.brokerRegistrations[n].fenced)
	}
	for p := range s.scene.Partitions {
		s.samplePartition(now, at, kafka.PartitionID(p))
	}
	s.sampleProducers(at)
	s.sampleMembers(at, impaired)
	for g := range s.scene.Groups {
		present := s.world.cluster.presentGroup(g)
		group := &s.scene.Groups[g]
		state := s.groupSnapshots[present].state
		lag, _ := s.world.cluster.currentLag(now, present)
		group.Lag.Set(at, lag)
		group.Rebalancing.SetFlag(
			at, slices.Contains([]groups.GroupState{
				groups.GroupPreparingRebalance,
				groups.GroupCompletingRebalance,
				groups.GroupAssigning,
				groups.GroupReconciling,
			}, state),
		)
	}
}

// impairedNodes returns the state of the nodes that a fault currently slows down or cuts off. Of a
// network fault's two sides, it marks the first.
func (s *sceneRecorder) impairedNodes() map[int32]int64 {
	states := map[int32]int64{}
	now := timeSinceScenarioStart(s.world.engine.Now())
	for i := range s.Faults {
		f := &s.Faults[i]
		spec := &s.Spec.Faults[f.ScenarioFaultIndex]
		state := playback.ImpairmentOf(spec.Kind)
		if f.IsStart && state != playback.Running && now-f.At < spec.Duration {
			states[f.Node] = state
			for _, node := range f.NodesBySide[0] {
				states[node] = state
			}
		}
	}
	return states
}

func (s *sceneRecorder) serverState(n nodeID, stateIfRunning int64) int64 {
	switch net := &s.world.net; {
	case !net.processes[n].up:
		return playback.Down
	case net.processes[n].paused:
		return playback.Paused
	case int(n) < len(net.brokers):
		return [...]int64{
			brokerStarting: playback.Starting, brokerRunning: stateIfRunning, brokerStopping: playback.Stopping,
		}[net.brokers[n].state]
	}
	return stateIfRunning
}

func (s *sceneRecorder) samplePartition(now sim.Time, at playback.Millis, id kafka.PartitionID) {
	c := &s.world.cluster
	p := &s.scene.Partitions[id]
	image := &c.controlPlane.committedPartitionStates[id]
	health := &c.metrics.partitions[id]
	leader, hasLeader := c.leaderOf(id)
	for i := range p.Replicas {
		rep := &c.replicas[c.topology.partitions[id].firstReplica+i]
		state := int64(playback.InSync)
		behind := int64(0)
		switch {
		case c.isPartitionNotYetCreated(id) || image.AbsentReplicas.Has(kafka.ReplicaIndex(i)):
			state = playback.Unassigned
		case !image.ISR.Has(kafka.ReplicaIndex(i)):
			state = playback.OutOfSync
		}
		if hasLeader && (state == playback.OutOfSync || s.scene.Nodes[rep.broker].State.Last() != playback.Running) {
			behind = int64(max(0, leader.log.endOffset-rep.log.endOffset))
		}
		p.Replicas[i].State.Set(at, state)
		p.Replicas[i].Behind.Set(at, behind)
	}
	leaderID := 0
	if hasLeader {
		leaderID = c.topology.serverID(leader.broker)
	}
	p.Leader.Set(at, int64(leaderID))
	if hasLeader && c.isUpAndNotPaused(leader.broker) && leader.role == roleLeader {
		p.HighWatermark.Set(at, int64(leader.highWatermark))
	}
	p.Stalled.SetFlag(at, health.unackedRecords > 0 && now.Sub(health.ackGapStart) >= playback.MinStall)
	p.UnderReplicated.SetFlag(at, health.UnderReplicated)
	p.BelowMinISR.SetFlag(at, health.UnderMinISR)
}

func (s *sceneRecorder) sampleProducers(at playback.Millis) {
	sums := make([]struct{ down, records, percent int64 }, len(s.Spec.Producers))
	for i := range s.world.cluster.producers {
		p := &s.world.cluster.producers[i]
		sum := &sums[s.world.topology.producers[i].specIndex]
		if p.down && s.world.cluster.activeInstance(producerID(i)) == producerID(i) {
			sum.down++
			continue
		}
		records, waiting, bytes := p.stateMachine.EstimateBufferUsage(s.world.engine.Now())
		sum.records += int64(records + waiting)
		sum.percent = max(sum.percent, 100*int64(records)/max(1, p.config.BufferRecords),
			100*int64(bytes)/max(1, p.config.BufferMemory))
	}
	for i := range s.scene.Producers {
		p := &s.scene.Producers[i]
		p.Down.Set(at, sums[i].down)
		p.Buffered.Set(at, sums[i].records)
		p.BufferPercent.Set(at, sums[i].percent)
	}
}

func (s *sceneRecorder) sampleMembers(at playback.Millis, impaired map[int32]int64) {
	c := &s.world.cluster
	for i := range c.consumers.members {
		m := &c.consumers.members[i]
		if c.consumers.groups[m.groupIndex].isAbsent {
			continue
		}
		state := impaired[int32(m.node)]
		lag := int64(0)
		switch last := s.lastProcessKind[int32(m.node)]; {
		case m.down && (last == eventlog.Killed || last == eventlog.MachineLost):
			state = playback.Down
		case m.down:
			state = playback.Absent
		case last == eventlog.Paused:
			state = playback.Paused
		}
		for k := range m.ownedPartitions {
			o := &m.ownedPartitions[k]
			if leader, hasLeader := c.leaderOf(o.partition); hasLeader {
				g := &c.consumers.groups[m.groupIndex]
				lag += max(0, int64(leader.highWatermark-c.processedOffset(g, o.groupPartitionIndex))-
					g.processedOutOfTurn(int(o.groupPartitionIndex)))
			}
		}
		out := &s.scene.Groups[c.topology.groups[m.groupIndex].scenarioIndex].Members[m.indexInGroup]
		out.State.Set(at, state)
		out.Partitions.Set(at, int64(len(m.ownedPartitions)))
		out.Lag.Set(at, lag)
	}
}

// addUntrackedEvents adds the causes of problems that no track shows. Of events that may be frequent,
// it adds only the first.
func (s *sceneRecorder) addUntrackedEvents() {
	add := func(at time.Duration, text string) {
		s.scene.Events = append(s.scene.Events, playback.Event{
			At: playback.MillisOf(at), Kind: playback.FaultEvent, Text: text,
		})
	}
	for _, e := range s.DiskFullEvents {
		s.scene.AddFullDisk(playback.MillisOf(e.At))
	}
	if len(s.ProcessingFailures) > 0 {
		e := &s.ProcessingFailures[0]
		group := s.world.topology.groups[s.Members[e.Member].Group].scenarioIndex
		add(e.FirstAttemptAt, "Group "+s.names.Groups[group].Name+" failed to process a record for the first time.")
	}
	if len(s.Throttles) > 0 {
		add(s.Throttles[0].At, "A broker began to throttle a client that exceeded its quota.")
	}
	if len(s.TransactionTimeouts) > 0 {
		add(s.TransactionTimeouts[0].At, "A coordinator aborted a transaction that exceeded transaction.timeout.ms.")
	}
}

func (s *sceneRecorder) addUncleanElections() {
	for _, e := range s.PartitionChanges {
		isUnclean := e.ElectionKind == eventlog.UncleanElection || e.ElectionKind == eventlog.LastKnownLeaderElection
		if isUnclean && int(e.Partition) < len(s.scene.Partitions) {
			count := &s.scene.Partitions[e.Partition].UncleanElections
			count.Set(playback.MillisOf(e.At), count.Last()+1)
		}
	}
}
