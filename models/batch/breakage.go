package batch

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim"
)

// faultState is what the faults of a run need to remember.
type faultState struct {
	active  []activeFault // by index in the spec
	rolling []rollingState
	tasks   []time.Duration // by group: when those of lost workers of Kafka Connect start again

	moves    []move             // under way, in the order in which they were asked for
	removed  []nodeID           // brokers
	operator *operator.Operator // nil: there is none
	work     tally.Operations
}

// An activeFault is a fault that has begun: what it hit.
type activeFault struct {
	begun bool
	ended bool
	nodes []nodeID
	links []int
}

// slowdown returns the factor of the latest slow_disk or slow_cpu fault that is still active on a
// broker, or 1 if there is none.
func (s *faultState) slowdown(spec *scenarios.Spec, kind scenarios.FaultKind, b nodeID) float64 {
	factor, latest := 1.0, time.Duration(-1)
	for i := range s.active {
		if a, f := &s.active[i], &spec.Faults[i]; f.Kind == kind && !a.ended && f.At >= latest && slices.Contains(a.nodes, b) {
			factor, latest = f.Factor, f.At
		}
	}
	return factor
}

// scheduleFaults plans every fault of the scenario.
func (w *breakage) scheduleFaults() {
	for i := range w.plan.spec.Faults {
		w.engine.Schedule(sim.Time(prologue).Add(w.plan.spec.Faults[i].At), evFault, sim.Entity(i), 0)
	}
}

// onFault begins a fault: its target is resolved now.
func (w *breakage) onFault(now sim.Time, i int32) {
	f := &w.plan.spec.Faults[i]
	if f.Kind == scenarios.AddPartitions && w.control.active < 0 { // whoever adds them asks until it is done
		w.engine.Schedule(now.Add(time.Second), evFault, sim.Entity(i), 0)
		return
	}
	if f.Move != nil {
		w.beginMove(now, i, f)
		return
	}
	a := &w.faults.active[i]
	a.begun = true
	if f.Kind == scenarios.NodeLoss {
		w.loseNode(now, i, f, a)
		return
	}
	switch f.Kind.Traits().Hits { //nolint:exhaustive // the others have nodes
	case scenarios.Links:
		w.beginLinkFault(now, i, f, a)
	case scenarios.Services:
		w.changeServices(now, f, true)
	default:
		nodes, why := w.resolve(f, &f.Target)
		if why != "" {
			w.skip(i, f, why)
			return
		}
		a.nodes = nodes
		if f.Kind == scenarios.RollingRestart {
			w.tellFault(now, i, nodeID(eventlog.Nobody), true)
			w.beginRolling(now, i, f)
		} else {
			for _, n := range nodes {
				w.tellFault(now, i, n, true)
				w.hit(now, f, n)
			}
			w.noteQuorumGone(f)
		}
	}
	if f.Duration != scenarios.Forever && f.Kind != scenarios.RollingRestart && f.Kind != scenarios.ConfigChange {
		w.engine.Schedule(now.Add(f.Duration), evHeal, sim.Entity(i), 0)
	}
}

// skip says that a fault has found nobody whom it can hit. Of those that come at random a run says
// it once, as they are many and nobody has written them down.
func (w *breakage) skip(i int32, f *scenarios.Fault, why string) {
	if f.Drawn {
		w.warn(scenarios.SkippedAtRandom)
		return
	}
	w.warn(fmt.Sprintf("fault %d (line %d) at %s was skipped: %s", i+1, f.Line, f.At, why))
}

// hit does one fault to one node.
func (w *breakage) hit(now sim.Time, f *scenarios.Fault, n nodeID) {
	switch f.Kind { //nolint:exhaustive // the others do not come here
	case scenarios.BrokerCrash, scenarios.MachineLoss, scenarios.RackLoss:
		w.crashServer(now, n, f.Kind != scenarios.BrokerCrash)
	case scenarios.DiskLoss:
		w.noteFault(now, n)
		w.crashBroker(now, n, false)
		w.wipe(n)
	case scenarios.BrokerStop:
		w.noteFault(now, n)
		w.stopBroker(now, n)
	case scenarios.BrokerPause:
		w.noteFault(now, n)
		w.freeze(now, n)
		w.tellLife(now, n, eventlog.Froze)
		w.noteBroker(now, n)
		w.voterDown(now, n, controller.VoterSilent)
	case scenarios.SlowDisk:
		w.machines.host.Slow(now, int(n), f.Factor)
	case scenarios.SlowCPU:
		w.machines.host.SlowCPU(int(n), f.Factor)
	case scenarios.ControllerCrash:
		w.crashServer(now, n, false)
	case scenarios.ConsumerCrash:
		w.crashMember(now, w.memberOf(n))
		w.moveTask(now, f, n)
	case scenarios.ConsumerStop:
		w.stopMember(now, w.memberOf(n))
		w.moveTask(now, f, n)
	case scenarios.GroupSwitch:
		w.stopMember(now, w.memberOf(n))
	case scenarios.ConsumerPause:
		w.pauseMember(now, w.memberOf(n))
	case scenarios.ProducerCrash:
		w.crashProducer(now, w.producerOf(n))
	case scenarios.SlowDownstream:
		w.changeDownstream(now, w.memberOf(n), func(d *downstream) { d.slow(f.Factor) })
	case scenarios.ConfigChange:
		w.changeConfig(now, f)
	case scenarios.AddPartitions:
		w.addPartitions(now, f.Topic, f.Partitions)
	default:
		panic("batch: nobody knows how to do a " + f.Kind.String())
	}
}

// onHeal ends a fault.
func (w *breakage) onHeal(now sim.Time, i int32) {
	f := &w.plan.spec.Faults[i]
	a := &w.faults.active[i]
	if len(a.links) > 0 {
		w.tellFault(now, i, nodeID(eventlog.Nobody), false)
		w.healLinks(now, f, a)
		return
	}
	if f.Kind.Traits().Hits == scenarios.Services {
		w.changeServices(now, f, false)
		return
	}
	if f.Switch != nil && !w.switchGroup(now, f, a.nodes) {
		w.engine.Schedule(now.Add(tickStep), evHeal, sim.Entity(i), 0)
		return
	}
	a.ended = true
	for _, n := range a.nodes {
		w.tellFault(now, i, n, false)
		switch f.Kind {
		case scenarios.BrokerCrash, scenarios.MachineLoss, scenarios.RackLoss, scenarios.DiskLoss, scenarios.BrokerStop, scenarios.ControllerCrash:
			w.restartServer(now, n)
		case scenarios.BrokerPause:
			w.resumeBroker(now, n)
		case scenarios.SlowDisk:
			w.machines.host.Slow(now, int(n), w.faults.slowdown(w.plan.spec, f.Kind, n))
		case scenarios.SlowCPU:
			w.machines.host.SlowCPU(int(n), w.faults.slowdown(w.plan.spec, f.Kind, n))
		case scenarios.ConsumerCrash, scenarios.ConsumerStop:
			if i := w.memberOf(n); !w.groupOf(i).MovesTasks() {
				w.restartMember(now, i)
			}
		case scenarios.NodeLoss:
			w.replaceMember(now, w.memberOf(n))
		case scenarios.GroupSwitch:
			w.restartMember(now, w.memberOf(n))
		case scenarios.ConsumerPause:
			w.resumeMember(now, w.memberOf(n))
		case scenarios.ProducerCrash:
			w.restartProducer(now, w.producerOf(n))
		case scenarios.SlowDownstream:
			w.changeDownstream(now, w.memberOf(n), func(d *downstream) { d.heal(f.Factor) })
		case scenarios.ConfigChange, scenarios.AddPartitions, scenarios.RollingRestart, scenarios.NetworkPartition, scenarios.NetworkDelay, scenarios.NetworkLoss, scenarios.Evacuation,
			scenarios.ServiceSlow, scenarios.ServiceCrash, scenarios.ServiceErrors,
			scenarios.Reassign, scenarios.AddBrokers, scenarios.RemoveBroker, scenarios.ReplaceBroker:
		}
	}
}

// resumeBroker lets a frozen broker go on.
func (w *breakage) resumeBroker(now sim.Time, b nodeID) {
	if !w.processes[b].paused {
		return
	}
	silent := now.Sub(w.processes[b].pausedAt)
	w.thaw(now, b)
	w.tellLife(now, b, eventlog.Resumed)
	w.voterUp(now, b)
	w.noteHealed(now, b)
	w.noteBroker(now, b)
	if w.brokers[b].stuckMeta {
		at := now
		if silent > w.plan.cluster.Config.QuorumFetchTimeout {
			// Its open fetch has timed out meanwhile: the connection is closed and
			// set up again.
			at = at.Add(w.netStreams[b].UniformDuration(quorumReconnect*8/10, quorumReconnect*12/10))
			for range 4 {
				at = at.Add(w.delayBetween(b, nodeID(w.plan.voters[0]), int32(b)))
			}
		}
		w.scheduleCatchUp(at, b)
	}
	for f := w.fetcherBetween(b, 0, 0); f < w.fetcherBetween(b+1, 0, 0); f++ {
		w.tryFetch(now, f)
	}
}

// quorumReconnect is the back-off before a broker reconnects to the quorum
// (KafkaRaftManager.buildNetworkClient, reconnectBackoffMs).
const quorumReconnect = 50 * time.Millisecond

// scheduleCatchUp brings a broker that missed metadata up to date: what its open
// fetch had brought is applied first, then a fetch brings the rest and another
// round its commit.
func (w *breakage) scheduleCatchUp(at sim.Time, b nodeID) {
	if w.control.active < 0 {
		w.brokers[b].stuckSince = at
		return // activate will look at it again
	}
	delay := 2 * w.machines.applyTime(int(b))
	for range 4 {
		delay += w.delayBetween(w.control.active, b, int32(b))
	}
	w.engine.Schedule(at.Add(delay), evMetaCatchUp, b, int64(w.processes[b].inc))
}

// onMetaCatchUp applies what a broker missed, unless it is cut off again.
func (w *breakage) onMetaCatchUp(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	if !br.ready || !br.stuckMeta {
		return
	}
	if w.control.active < 0 || !w.reachable(b, w.control.active) {
		return
	}
	w.catchUp(now, b)
}

// crashServer kills a broker or a dedicated controller, or takes its machine away.
// A controller loses nothing with it: it syncs its log before it answers.
func (w *breakage) crashServer(now sim.Time, n nodeID, machine bool) {
	if int(n) < w.plan.brokers {
		w.noteFault(now, n)
		w.crashBroker(now, n, machine)
		return
	}
	w.die(now, n, machine)
	w.tellLife(now, n, eventlog.Died)
	w.voterDown(now, n, controller.VoterCrashed)
}

// restartServer starts it again.
func (w *breakage) restartServer(now sim.Time, n nodeID) {
	if int(n) < w.plan.brokers {
		w.bringBack(now, n)
		return
	}
	if !w.processes[n].up {
		w.startController(now, n)
		w.tellLife(now, n, eventlog.Started)
	}
}

// changeConfig gives a topic other settings: what the controllers use at once, and
// min.insync.replicas of each broker with its metadata. Without an active controller
// nothing is committed: whoever changes a setting asks until there is one.
func (w *breakage) changeConfig(now sim.Time, f *scenarios.Fault) {
	config := &w.topicConfig[f.Topic]
	for _, c := range f.Change {
		if err := scenarios.ApplyTopicSetting(config, c.Name, c.Value); err != nil {
			w.warn(fmt.Sprintf("config_change at %s: %v", f.At, err))
			return
		}
	}
	t := &w.plan.topics[f.Topic]
	w.changes = w.control.machine.SetTopicConfig(
		controller.PartitionRange{First: t.first, End: t.first + kafka.PartitionID(t.count)},
		controller.TopicConfig{MinInsyncReplicas: config.MinInsyncReplicas, UncleanElection: config.UncleanElection}, w.changes[:0])
	w.writeControl(now, noMessage)
}

// wipe destroys a broker's logs.
func (w *breakage) wipe(b nodeID) {
	br := &w.brokers[b]
	br.wiped, br.marker = true, marker{}
	w.lossy[b], w.anyLossy = true, true
	for _, r := range w.hosts[b] {
		rep := &w.replicas[r]
		if rep.log.end > 0 { // without its records too: the next offset is 0 again
			w.noteLostCopy(r)
		}
		if rep.log.end > rep.log.start {
			w.noteCopySpan(rep.partition, 0, w.engine.Now())
		}
		end := rep.log.end
		rep.log.reset(0, 0)
		w.tellCut(r, end, eventlog.Wiped)
		rep.hw, rep.checkpoint = 0, 0
	}
}

// healLinks ends a link fault.
func (w *breakage) healLinks(now sim.Time, f *scenarios.Fault, a *activeFault) {
	for _, l := range a.links {
		w.links[l].change(f, -1)
	}
	if cuts(f) {
		for b := range w.brokers {
			w.reconnectBeats(now, nodeID(b), a.links)
		}
		w.releaseStuck(now)
		w.afterCut(now)
		for b := range w.brokers {
			w.reconnectMetadata(now, nodeID(b))
		}
	}
	a.links = nil
	w.linkFaults--
}

// reconnectBeats finds the moment at which a broker's heartbeats get through to a controller
// from which healed links had cut it off. It tries to connect only while one waits for that:
// for an interval, after which the next one is an interval away
// (NodeToControllerRequestThread.generateRequests; kafka.md J.5).
func (w *breakage) reconnectBeats(now sim.Time, b nodeID, healed []int) {
	br := &w.brokers[b]
	c := br.controllers[beatChannel]
	if !br.broken[beatChannel] || br.dialed[beatChannel] == sim.Never || !slices.Contains(healed, w.link(b, c)) || !w.reachable(b, c) {
		return
	}
	br.opens = w.reconnects(int32(b), b, br.dialed[beatChannel], now, 2*w.plan.cluster.Config.HeartbeatInterval)
}

// reconnectMetadata finds the moment at which a broker that was cut off from the
// active controller hears from it again. Its open fetch was given up after the
// quorum's fetch timeout; since then it has been trying to connect (kafka.md J.5).
func (w *breakage) reconnectMetadata(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	if !br.stuckMeta || w.control.active < 0 || !w.reachable(b, w.control.active) || w.processes[b].paused || !w.processes[b].up {
		return
	}
	w.noteHealed(now, b)
	at := br.stuckSince.Add(w.plan.cluster.Config.QuorumFetchTimeout)
	w.scheduleCatchUp(w.reconnects(int32(b), b, at, now, 0), b)
}

// afterCut lets the controllers' quorum and the measures of availability follow a
// change of the cuts.
func (w *breakage) afterCut(now sim.Time) {
	for k, v := range w.plan.voters {
		cut := w.cutOff(k)
		if cut == w.voterCut[k] || !w.processes[v].votes {
			continue
		}
		w.voterCut[k] = cut
		if cut {
			w.voterDown(now, nodeID(v), controller.VoterSilent)
		} else {
			w.voterUp(now, nodeID(v))
		}
	}
	for b := range w.brokers {
		if w.control.active >= 0 && !w.reachable(nodeID(b), w.control.active) && w.processes[b].up {
			if br := &w.brokers[b]; !br.stuckMeta {
				br.stuckMeta, br.stuckSince = true, now
			}
			w.noteFault(now, nodeID(b))
		}
		w.noteBroker(now, nodeID(b))
	}
}

// addPartitions lets a topic have so many partitions.
func (w *breakage) addPartitions(now sim.Time, topic, count int) {
	t := &w.plan.topics[topic]
	for n := w.existing[topic]; n < count; n++ {
		p := t.first + kafka.PartitionID(n)
		w.reassess(now, p)
		v := &w.observed.partitions[p]
		v.leaderlessTime, v.underReplicatedTime, v.underMinTime, v.unavailableTime = 0, 0, 0, 0
	}
	w.existing[topic] = max(w.existing[topic], count)
	for g := range w.plan.groups {
		if slices.Contains(w.plan.spec.Groups[g].Topics, topic) {
			w.consumers.groups[g].machine.OnTopics(w.existingOf(g))
		}
	}
}
