package batch

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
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
func (s *faultState) slowdown(spec *scenario.Spec, kind scenario.FaultKind, b nodeID) float64 {
	factor, latest := 1.0, time.Duration(-1)
	for i := range s.active {
		if a, f := &s.active[i], &spec.Faults[i]; f.Kind == kind && !a.ended && f.At >= latest && slices.Contains(a.nodes, b) {
			factor, latest = f.Factor, f.At
		}
	}
	return factor
}

// scheduleFaults plans every fault of the scenario.
func (inj *injector) scheduleFaults() {
	for i := range inj.plan.spec.Faults {
		inj.engine.Schedule(sim.Time(prologue).Add(inj.plan.spec.Faults[i].At), evFault, sim.Entity(i), 0)
	}
}

// onFault begins a fault: its target is resolved now.
func (inj *injector) onFault(now sim.Time, i int32) {
	f := &inj.plan.spec.Faults[i]
	if f.Kind == scenario.AddPartitions && inj.cluster.control.active < 0 { // whoever adds them asks until it is done
		inj.engine.Schedule(now.Add(time.Second), evFault, sim.Entity(i), 0)
		return
	}
	if f.Move != nil {
		inj.beginMove(now, i, f)
		return
	}
	a := &inj.faults.active[i]
	a.begun = true
	if f.Kind == scenario.NodeLoss {
		inj.loseNode(now, i, f, a)
		return
	}
	switch f.Kind.Traits().Hits { //nolint:exhaustive // the others have nodes
	case scenario.Links:
		inj.beginLinkFault(now, i, f, a)
	case scenario.Services:
		inj.clients.changeServices(now, f, true)
	default:
		nodes, why := inj.resolve(f, &f.Target)
		if why != "" {
			inj.skip(i, f, why)
			return
		}
		a.nodes = nodes
		if f.Kind == scenario.RollingRestart {
			inj.tellFault(now, i, nodeID(eventlog.Nobody), true)
			inj.beginRolling(now, i, f)
		} else {
			for _, n := range nodes {
				inj.tellFault(now, i, n, true)
				inj.hit(now, f, n)
			}
			inj.servers.noteQuorumGone(f)
		}
	}
	if f.Duration != scenario.Forever && f.Kind != scenario.RollingRestart && f.Kind != scenario.ConfigChange {
		inj.engine.Schedule(now.Add(f.Duration), evHeal, sim.Entity(i), 0)
	}
}

// skip says that a fault has found nobody whom it can hit. Of those that come at random a run says
// it once, as they are many and nobody has written them down.
func (inj *injector) skip(i int32, f *scenario.Fault, why string) {
	if f.Drawn {
		inj.warn(scenario.SkippedAtRandom)
		return
	}
	inj.warn(fmt.Sprintf("fault %d (line %d) at %s was skipped: %s", i+1, f.Line, f.At, why))
}

// hit does one fault to one node.
func (inj *injector) hit(now sim.Time, f *scenario.Fault, n nodeID) {
	switch f.Kind { //nolint:exhaustive // the others do not come here
	case scenario.BrokerCrash, scenario.MachineLoss, scenario.RackLoss:
		inj.crashServer(now, n, f.Kind != scenario.BrokerCrash)
	case scenario.DiskLoss:
		inj.cluster.noteFault(now, n)
		inj.servers.crashBroker(now, n, false)
		inj.wipe(n)
	case scenario.BrokerStop:
		inj.cluster.noteFault(now, n)
		inj.servers.stopBroker(now, n)
	case scenario.BrokerPause:
		inj.cluster.noteFault(now, n)
		inj.net.freeze(now, n)
		inj.tellLife(now, n, eventlog.Froze)
		inj.cluster.noteBroker(now, n)
		inj.servers.voterDown(now, n, controller.VoterSilent)
	case scenario.SlowDisk:
		inj.net.machines.host.Slow(now, int(n), f.Factor)
	case scenario.SlowCPU:
		inj.net.machines.host.SlowCPU(int(n), f.Factor)
	case scenario.ControllerCrash:
		inj.crashServer(now, n, false)
	case scenario.ConsumerCrash:
		inj.clients.crashMember(now, inj.memberOf(n))
		inj.moveTask(now, f, n)
	case scenario.ConsumerStop:
		inj.clients.stopMember(now, inj.memberOf(n))
		inj.moveTask(now, f, n)
	case scenario.GroupSwitch:
		inj.clients.stopMember(now, inj.memberOf(n))
	case scenario.ConsumerPause:
		inj.clients.pauseMember(now, inj.memberOf(n))
	case scenario.ProducerCrash:
		inj.clients.crashProducer(now, inj.producerOf(n))
	case scenario.SlowDownstream:
		inj.clients.changeDownstream(now, inj.memberOf(n), func(d *downstream) { d.slow(f.Factor) })
	case scenario.ConfigChange:
		inj.changeConfig(now, f)
	case scenario.AddPartitions:
		inj.addPartitions(now, f.Topic, f.Partitions)
	default:
		panic("batch: nobody knows how to do a " + f.Kind.String())
	}
}

// onHeal ends a fault.
func (inj *injector) onHeal(now sim.Time, i int32) {
	f := &inj.plan.spec.Faults[i]
	a := &inj.faults.active[i]
	if len(a.links) > 0 {
		inj.tellFault(now, i, nodeID(eventlog.Nobody), false)
		inj.healLinks(now, f, a)
		return
	}
	if f.Kind.Traits().Hits == scenario.Services {
		inj.clients.changeServices(now, f, false)
		return
	}
	if f.Switch != nil && !inj.switchGroup(now, f, a.nodes) {
		inj.engine.Schedule(now.Add(tickStep), evHeal, sim.Entity(i), 0)
		return
	}
	a.ended = true
	for _, n := range a.nodes {
		inj.tellFault(now, i, n, false)
		switch f.Kind {
		case scenario.BrokerCrash, scenario.MachineLoss, scenario.RackLoss, scenario.DiskLoss, scenario.BrokerStop, scenario.ControllerCrash:
			inj.restartServer(now, n)
		case scenario.BrokerPause:
			inj.resumeBroker(now, n)
		case scenario.SlowDisk:
			inj.net.machines.host.Slow(now, int(n), inj.faults.slowdown(inj.plan.spec, f.Kind, n))
		case scenario.SlowCPU:
			inj.net.machines.host.SlowCPU(int(n), inj.faults.slowdown(inj.plan.spec, f.Kind, n))
		case scenario.ConsumerCrash, scenario.ConsumerStop:
			if i := inj.memberOf(n); !inj.groupOf(i).MovesTasks() {
				inj.clients.restartMember(now, i)
			}
		case scenario.NodeLoss:
			inj.replaceMember(now, inj.memberOf(n))
		case scenario.GroupSwitch:
			inj.clients.restartMember(now, inj.memberOf(n))
		case scenario.ConsumerPause:
			inj.clients.resumeMember(now, inj.memberOf(n))
		case scenario.ProducerCrash:
			inj.clients.restartProducer(now, inj.producerOf(n))
		case scenario.SlowDownstream:
			inj.clients.changeDownstream(now, inj.memberOf(n), func(d *downstream) { d.heal(f.Factor) })
		case scenario.ConfigChange, scenario.AddPartitions, scenario.RollingRestart, scenario.NetworkPartition, scenario.NetworkDelay, scenario.NetworkLoss, scenario.Evacuation,
			scenario.ServiceSlow, scenario.ServiceCrash, scenario.ServiceErrors,
			scenario.Reassign, scenario.AddBrokers, scenario.RemoveBroker, scenario.ReplaceBroker:
		}
	}
}

// resumeBroker lets a frozen broker go on.
func (inj *injector) resumeBroker(now sim.Time, b nodeID) {
	if !inj.net.processes[b].paused {
		return
	}
	silent := now.Sub(inj.net.processes[b].pausedAt)
	inj.net.thaw(now, b)
	inj.tellLife(now, b, eventlog.Resumed)
	inj.servers.voterUp(now, b)
	inj.cluster.noteHealed(now, b)
	inj.cluster.noteBroker(now, b)
	if inj.net.brokers[b].stuckMeta {
		at := now
		if silent > inj.plan.cluster.Config.QuorumFetchTimeout {
			// Its open fetch has timed out meanwhile: the connection is closed and
			// set up again.
			at = at.Add(inj.net.netStreams[b].UniformDuration(quorumReconnect*8/10, quorumReconnect*12/10))
			for range 4 {
				at = at.Add(inj.net.delayBetween(b, nodeID(inj.plan.voters[0]), int32(b)))
			}
		}
		inj.scheduleCatchUp(at, b)
	}
	for f := inj.servers.fetcherBetween(b, 0, 0); f < inj.servers.fetcherBetween(b+1, 0, 0); f++ {
		inj.servers.tryFetch(now, f)
	}
}

// quorumReconnect is the back-off before a broker reconnects to the quorum
// (KafkaRaftManager.buildNetworkClient, reconnectBackoffMs).
const quorumReconnect = 50 * time.Millisecond

// scheduleCatchUp brings a broker that missed metadata up to date: what its open
// fetch had brought is applied first, then a fetch brings the rest and another
// round its commit.
func (inj *injector) scheduleCatchUp(at sim.Time, b nodeID) {
	if inj.cluster.control.active < 0 {
		inj.net.brokers[b].stuckSince = at
		return // activate will look at it again
	}
	delay := 2 * inj.net.machines.applyTime(int(b))
	for range 4 {
		delay += inj.net.delayBetween(inj.cluster.control.active, b, int32(b))
	}
	inj.engine.Schedule(at.Add(delay), evMetaCatchUp, b, int64(inj.net.processes[b].inc))
}

// onMetaCatchUp applies what a broker missed, unless it is cut off again.
func (inj *injector) onMetaCatchUp(now sim.Time, b nodeID) {
	br := &inj.net.brokers[b]
	if !br.ready || !br.stuckMeta {
		return
	}
	if inj.cluster.control.active < 0 || !inj.net.reachable(b, inj.cluster.control.active) {
		return
	}
	inj.servers.catchUp(now, b)
}

// crashServer kills a broker or a dedicated controller, or takes its machine away.
// A controller loses nothing with it: it syncs its log before it answers.
func (inj *injector) crashServer(now sim.Time, n nodeID, machine bool) {
	if int(n) < inj.plan.brokers {
		inj.cluster.noteFault(now, n)
		inj.servers.crashBroker(now, n, machine)
		return
	}
	inj.net.die(now, n, machine)
	inj.tellLife(now, n, eventlog.Died)
	inj.servers.voterDown(now, n, controller.VoterCrashed)
}

// restartServer starts it again.
func (inj *injector) restartServer(now sim.Time, n nodeID) {
	if int(n) < inj.plan.brokers {
		inj.servers.bringBack(now, n)
		return
	}
	if !inj.net.processes[n].up {
		inj.servers.startController(now, n)
		inj.tellLife(now, n, eventlog.Started)
	}
}

// changeConfig gives a topic other settings: what the controllers use at once, and
// min.insync.replicas of each broker with its metadata. Without an active controller
// nothing is committed: whoever changes a setting asks until there is one.
func (inj *injector) changeConfig(now sim.Time, f *scenario.Fault) {
	config := &inj.topicConfig[f.Topic]
	for _, c := range f.Change {
		if err := kafkaconfig.ApplyTopicSetting(config, c.Name, c.Value); err != nil {
			inj.warn(fmt.Sprintf("config_change at %s: %v", f.At, err))
			return
		}
	}
	t := &inj.plan.topics[f.Topic]
	inj.servers.changes = inj.cluster.control.machine.SetTopicConfig(
		controller.PartitionRange{First: t.first, End: t.first + kafka.PartitionID(t.count)},
		controller.TopicConfig{MinInsyncReplicas: config.MinInsyncReplicas, UncleanElection: config.UncleanElection}, inj.servers.changes[:0])
	inj.servers.writeControl(now, noMessage)
}

// wipe destroys a broker's logs.
func (inj *injector) wipe(b nodeID) {
	br := &inj.net.brokers[b]
	br.wiped, br.marker = true, marker{}
	inj.cluster.lossy[b], inj.cluster.anyLossy = true, true
	for _, r := range inj.cluster.hosts[b] {
		rep := &inj.cluster.replicas[r]
		if rep.log.end > 0 { // without its records too: the next offset is 0 again
			inj.cluster.noteLostCopy(r)
		}
		if rep.log.end > rep.log.start {
			inj.cluster.noteCopySpan(rep.partition, 0, inj.engine.Now())
		}
		end := rep.log.end
		rep.log.reset(0, 0)
		inj.tellCut(r, end, eventlog.Wiped)
		rep.hw, rep.checkpoint = 0, 0
	}
}

// healLinks ends a link fault.
func (inj *injector) healLinks(now sim.Time, f *scenario.Fault, a *activeFault) {
	for _, l := range a.links {
		inj.net.links[l].change(f, -1)
	}
	if cuts(f) {
		for b := range inj.net.brokers {
			inj.reconnectBeats(now, nodeID(b), a.links)
		}
		inj.servers.releaseStuck(now)
		inj.afterCut(now)
		for b := range inj.net.brokers {
			inj.reconnectMetadata(now, nodeID(b))
		}
	}
	a.links = nil
	inj.net.linkFaults--
}

// reconnectBeats finds the moment at which a broker's heartbeats get through to a controller
// from which healed links had cut it off. It tries to connect only while one waits for that:
// for an interval, after which the next one is an interval away
// (NodeToControllerRequestThread.generateRequests; kafka.md J.5).
func (inj *injector) reconnectBeats(now sim.Time, b nodeID, healed []int) {
	br := &inj.net.brokers[b]
	c := br.controllers[beatChannel]
	if !br.broken[beatChannel] || br.dialed[beatChannel] == sim.Never || !slices.Contains(healed, inj.net.link(b, c)) || !inj.net.reachable(b, c) {
		return
	}
	br.opens = inj.net.reconnects(int32(b), b, br.dialed[beatChannel], now, 2*inj.plan.cluster.Config.HeartbeatInterval)
}

// reconnectMetadata finds the moment at which a broker that was cut off from the
// active controller hears from it again. Its open fetch was given up after the
// quorum's fetch timeout; since then it has been trying to connect (kafka.md J.5).
func (inj *injector) reconnectMetadata(now sim.Time, b nodeID) {
	br := &inj.net.brokers[b]
	if !br.stuckMeta || inj.cluster.control.active < 0 || !inj.net.reachable(b, inj.cluster.control.active) || inj.net.processes[b].paused || !inj.net.processes[b].up {
		return
	}
	inj.cluster.noteHealed(now, b)
	at := br.stuckSince.Add(inj.plan.cluster.Config.QuorumFetchTimeout)
	inj.scheduleCatchUp(inj.net.reconnects(int32(b), b, at, now, 0), b)
}

// afterCut lets the controllers' quorum and the measures of availability follow a
// change of the cuts.
func (inj *injector) afterCut(now sim.Time) {
	for k, v := range inj.plan.voters {
		cut := inj.servers.cutOff(k)
		if cut == inj.cluster.voterCut[k] || !inj.net.processes[v].votes {
			continue
		}
		inj.cluster.voterCut[k] = cut
		if cut {
			inj.servers.voterDown(now, nodeID(v), controller.VoterSilent)
		} else {
			inj.servers.voterUp(now, nodeID(v))
		}
	}
	for b := range inj.net.brokers {
		if inj.cluster.control.active >= 0 && !inj.net.reachable(nodeID(b), inj.cluster.control.active) && inj.net.processes[b].up {
			if br := &inj.net.brokers[b]; !br.stuckMeta {
				br.stuckMeta, br.stuckSince = true, now
			}
			inj.cluster.noteFault(now, nodeID(b))
		}
		inj.cluster.noteBroker(now, nodeID(b))
	}
}

// addPartitions lets a topic have so many partitions.
func (inj *injector) addPartitions(now sim.Time, topic, count int) {
	t := &inj.plan.topics[topic]
	for n := inj.existing[topic]; n < count; n++ {
		p := t.first + kafka.PartitionID(n)
		inj.cluster.reassess(now, p)
		v := &inj.cluster.observed.partitions[p]
		v.leaderlessTime, v.underReplicatedTime, v.underMinTime, v.unavailableTime = 0, 0, 0, 0
	}
	inj.existing[topic] = max(inj.existing[topic], count)
	for g := range inj.plan.groups {
		if slices.Contains(inj.plan.spec.Groups[g].Topics, topic) {
			inj.cluster.consumers.groups[g].machine.OnTopics(inj.clients.existingOf(g))
		}
	}
}
