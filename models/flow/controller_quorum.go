package flow

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// firstControllerID is the ID of the first dedicated controller. Elsewhere in this package, a
// controller is identified by its index among the voters of its cluster.
const firstControllerID = 101

// A voterOutage is a period in which the process of a controller is down or paused.
type voterOutage struct {
	timespan.Span
	clusterIndex, voter int
	kind                scenario.FaultKind // ControllerCrash, MachineLoss, BrokerPause or BrokerStop
}

// A quorumPeriod is a period in which a cluster's active controller does not change.
type quorumPeriod struct {
	timespan.Span
	voter       int  // the active controller, or the last active one if isActive is false
	isActive    bool // false during an election and while the quorum is lost
	hasMajority bool
}

// A quorumHistory holds the consecutive quorum periods of one cluster, from before the start of a
// run until Never.
type quorumHistory []quorumPeriod

// periodAt returns the period that contains the given time.
func (h quorumHistory) periodAt(at sim.Time) *quorumPeriod {
	return &h[slices.IndexFunc(h, func(p quorumPeriod) bool { return at < p.To || p.To == sim.Never })]
}

// nextActiveTime returns the first time, from the given one on, at which a controller is active. It
// returns Never if there is none. An empty history always has an active controller.
func (h quorumHistory) nextActiveTime(at sim.Time) sim.Time {
	for _, p := range h {
		if !p.isActive && p.From <= at && at < p.To {
			at = p.To
		}
	}
	return at
}

// activePeriodsOf returns the periods in which a voter is the active controller.
func (h quorumHistory) activePeriodsOf(voter int) (periods []timespan.Span) {
	for _, p := range h {
		if p.isActive && p.voter == voter {
			periods = append(periods, p.Span)
		}
	}
	return periods
}

// start ends the last period at the given time and begins a new one.
func (h *quorumHistory) start(at sim.Time, p quorumPeriod) {
	(*h)[len(*h)-1].To, p.Span = at, timespan.Span{From: at, To: sim.Never}
	*h = append(*h, p)
}

// voterBroker returns the broker in which a controller runs, or NoBroker for a dedicated controller.
func (sm *simulation) voterBroker(clusterIndex, voter int) kafka.BrokerID {
	c := &sm.spec.Clusters[clusterIndex]
	if c.Controllers > 0 {
		return kafka.NoBroker
	}
	return kafka.BrokerID(sm.cluster.brokerIDOffsets[clusterIndex] + c.VoterBrokerIndexes()[voter] + 1)
}

// targetVoter returns the controller that a target selects at the given time, or noIndex if it
// selects the active controller and there is none.
func (sm *simulation) targetVoter(t *scenario.Target, all []brokerFault, at sim.Time) int {
	c := &sm.spec.Clusters[t.Cluster]
	switch {
	case t.Kind == scenario.TargetActiveController:
		if p := sm.simulateQuorum(t.Cluster, all).periodAt(at); p.isActive {
			return p.voter
		}
		return noIndex
	case c.Controllers > 0:
		return t.Node - firstControllerID
	}
	return slices.Index(c.VoterBrokerIndexes(), t.Node-1)
}

// appendControllerFault applies a fault that stops one controller. In combined mode, it is a fault
// of the controller's broker and is appended to all. The second result is the reason why the fault
// was skipped, if it was.
func (sm *simulation) appendControllerFault(all []brokerFault, f *scenario.Fault) ([]brokerFault, string) {
	at, clusterIndex := sim.Time(f.At), f.Target.Cluster
	voter := sm.targetVoter(&f.Target, all, at)
	if voter == noIndex {
		return all, "no controller is active"
	}
	broker := sm.voterBroker(clusterIndex, voter)
	if broker == kafka.NoBroker {
		if !sm.stopController(f, voter) {
			return all, targetIsDown
		}
		return all, ""
	}
	if isDown(all, broker, at) {
		return all, targetIsDown
	}
	b := brokerFault{at: at, kind: f.Kind, downtime: f.Duration, brokers: []kafka.BrokerID{broker}, scenarioFault: f}
	if f.Kind == scenario.ControllerCrash {
		b.kind = scenario.BrokerCrash
	}
	return sm.appendFaultWithLogRecovery(all, b), ""
}

// stopController records that a fault stops a dedicated controller. It reports false if the
// controller is already down.
func (sm *simulation) stopController(f *scenario.Fault, voter int) bool {
	at := sim.Time(f.At)
	if slices.ContainsFunc(sm.controllerOutages, func(x voterOutage) bool {
		return x.clusterIndex == f.Target.Cluster && x.voter == voter && x.Contains(at)
	}) {
		return false
	}
	sm.controllerOutages = append(sm.controllerOutages, voterOutage{timespan.Span{From: at, To: at.Add(f.Duration)}, f.Target.Cluster, voter, voterFaultKind(f.Kind)})
	return true
}

// voterFaultKind returns the effect that a fault of a machine or process has on a controller that
// runs there.
func voterFaultKind(kind scenario.FaultKind) scenario.FaultKind {
	switch kind { //nolint:exhaustive // all other faults kill the process
	case scenario.MachineLoss, scenario.RackLoss:
		return scenario.MachineLoss
	case scenario.BrokerPause, scenario.BrokerStop:
		return kind
	}
	return scenario.ControllerCrash
}

// voterOutages returns the outages of a cluster's controllers. In combined mode, they follow from
// the broker faults in all.
func (sm *simulation) voterOutages(clusterIndex int, all []brokerFault) []voterOutage {
	outages := slices.DeleteFunc(slices.Clone(sm.controllerOutages), func(x voterOutage) bool { return x.clusterIndex != clusterIndex })
	for i := range all {
		// A fault has no brokers left once an operator has replaced them.
		if b := &all[i]; b.partition == nil && len(b.brokers) > 0 && sm.cluster.clusterOf(b.brokers[0]) == clusterIndex {
			for _, id := range sm.cluster.colocatedControllers(sm.spec, b) {
				outages = append(outages, voterOutage{timespan.Span{From: b.at, To: b.restartAt()}, clusterIndex, id - firstControllerID, voterFaultKind(b.kind)})
			}
		}
	}
	return outages
}

// simulateQuorum runs Kafka's quorum state machine through the faults that have been resolved so
// far, and returns which controller of a cluster is active when.
func (sm *simulation) simulateQuorum(clusterIndex int, all []brokerFault) quorumHistory {
	c, outages := &sm.spec.Clusters[clusterIndex], sm.voterOutages(clusterIndex, all)
	var times []sim.Time
	for i := range outages {
		if x := &outages[i]; x.kind != scenario.BrokerPause { // A controller votes halfway through its startup (votingStartupFraction in models/batch).
			x.To = x.To.Add(c.Brokers[0].Hardware.CleanLoad.Median / 2)
		}
		times = append(times, outages[i].From, outages[i].To)
	}
	for _, p := range sm.networkPartitions {
		times = append(times, p.From, p.To)
	}
	slices.Sort(times)
	q := newQuorumSimulation(c, sm.seed, clusterIndex)
	for _, at := range slices.Compact(times) {
		if at == sim.Never {
			break
		}
		q.completeElectionBy(at)
		for v := range c.VoterCount() {
			if i := slices.IndexFunc(outages, func(x voterOutage) bool { return x.voter == v && x.Contains(at) }); i >= 0 {
				q.apply(at, q.quorum.OnVoterDown(at, kafka.BrokerID(v), outages[i].cause(), q.draws()))
			} else if sm.isVoterIsolated(clusterIndex, v, at) {
				q.apply(at, q.quorum.OnVoterDown(at, kafka.BrokerID(v), controller.VoterUnreachable, q.draws()))
			} else {
				q.apply(at, q.quorum.OnVoterUp(at, kafka.BrokerID(v), q.draws()))
			}
		}
	}
	q.completeElectionBy(sim.Never)
	return q.history
}

// cause returns how the other controllers experience the outage.
func (x *voterOutage) cause() controller.VoterDownCause {
	switch x.kind { //nolint:exhaustive // the other faults kill the process
	case scenario.BrokerPause:
		return controller.VoterUnreachable
	case scenario.BrokerStop:
		return controller.VoterStopped
	}
	return controller.VoterCrashed
}

// isVoterIsolated reports whether network partitions keep a controller from reaching a majority of
// the voters, counting itself.
func (sm *simulation) isVoterIsolated(clusterIndex, voter int, at sim.Time) bool {
	voters, reachable := sm.spec.Clusters[clusterIndex].VoterCount(), 0
	for other := range voters {
		if other == voter || !slices.ContainsFunc(sm.networkPartitions, func(p *networkPartition) bool {
			return p.clusterIndex == clusterIndex && p.Contains(at) && p.voterSides[voter].isCutOffFrom(p.voterSides[other])
		}) {
			reachable++
		}
	}
	return 2*reachable <= voters
}

// A quorumSimulation drives a controller.Quorum and records its history.
type quorumSimulation struct {
	quorum         *controller.Quorum
	history        quorumHistory
	electionEndsAt sim.Time // Never if no election is pending
	random         rng.Stream
}

func newQuorumSimulation(c *scenario.Cluster, seed uint64, clusterIndex int) *quorumSimulation {
	first, voters := batch.FirstActiveVoterIndex(c, seed), make([]kafka.BrokerID, c.VoterCount())
	for i := range voters {
		voters[i] = kafka.BrokerID((first + i) % len(voters))
	}
	config := controller.DefaultQuorumConfig()
	config.FetchTimeout, config.ElectionTimeout = c.Config.QuorumFetchTimeout, c.Config.QuorumElectionTimeout
	return &quorumSimulation{
		quorum: controller.NewQuorum(config, voters), electionEndsAt: sim.Never, random: rng.New(seed, fmt.Sprint("cluster/", clusterIndex+1), "quorum"),
		history: quorumHistory{{timespan.Span{From: -1, To: sim.Never}, first, true, true}},
	}
}

// draws returns the random numbers that decide the next election. Only the winner and the
// approximate duration matter, because incidents are timed by the batch model.
func (q *quorumSimulation) draws() *controller.QuorumRandomDraws {
	d := &controller.QuorumRandomDraws{FetchAgeFraction: q.random.Float64(), PreVoteCycleFraction: q.random.Float64()}
	for i := range d.SkewFractionByVoter {
		d.SkewFractionByVoter[i] = q.random.Float64()
	}
	d.SplitVoteTimeoutFractions = [2]float64{q.random.Float64(), q.random.Float64()}
	return d
}

func (q *quorumSimulation) apply(at sim.Time, e controller.QuorumEffect) {
	last := q.history[len(q.history)-1].voter
	switch e.Change {
	case controller.QuorumElecting:
		q.history.start(at, quorumPeriod{voter: last, hasMajority: true})
		q.electionEndsAt = e.LeaderActiveAt
	case controller.QuorumLost:
		q.history.start(at, quorumPeriod{voter: last})
	case controller.QuorumResumed:
		q.history.start(at, quorumPeriod{voter: int(e.LeaderID), isActive: true, hasMajority: true})
	case controller.QuorumUnchanged:
	}
}

func (q *quorumSimulation) completeElectionBy(at sim.Time) {
	if q.electionEndsAt > at || q.electionEndsAt == sim.Never {
		return
	}
	if id, ok := q.quorum.CompleteElection(q.electionEndsAt); ok {
		q.history.start(q.electionEndsAt, quorumPeriod{voter: int(id), isActive: true, hasMajority: true})
	}
	q.electionEndsAt = sim.Never
}

// simulateQuorums computes the quorum history of each cluster, once all faults are resolved.
func (sm *simulation) simulateQuorums() {
	for c := range sm.spec.Clusters {
		sm.quorumByCluster = append(sm.quorumByCluster, sm.simulateQuorum(c, sm.brokerFaults))
	}
	if sm.hasQuorumFault = classify.NeedsQuorumHistory(sm.spec) || sm.losesRackWithoutLiveBrokers(); sm.hasQuorumFault {
		sm.warnings = append(sm.warnings, sm.quorumLossWarnings()...)
	}
}

// losesRackWithoutLiveBrokers reports whether a rack loss stops a controller while the rack's brokers
// are already down. No broker fault then carries the controller's failure into an incident.
func (sm *simulation) losesRackWithoutLiveBrokers() bool {
	_, last := sm.loadAndRunEnd()
	return slices.ContainsFunc(sm.controllerOutages, func(o voterOutage) bool {
		return o.From < last && !slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
			return b.at == o.From && slices.Contains(b.failedControllerIDs, firstControllerID+o.voter)
		})
	})
}

// nextActiveControllerTime returns the first time, from the given one on, at which a cluster has an
// active controller, or Never.
func (sm *simulation) nextActiveControllerTime(clusterIndex int, at sim.Time) sim.Time {
	if !sm.hasQuorumFault && !slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
		return len(b.failedControllerIDs) > 0 && b.at <= at && at < b.restartAt()
	}) {
		return at
	}
	return sm.quorumByCluster[clusterIndex].nextActiveTime(at)
}

// quorumOf returns the quorum history of a cluster. It is empty unless hasQuorumFault is set, because
// sampled incidents already include the elections that broker faults cause.
func (sm *simulation) quorumOf(clusterIndex int) quorumHistory {
	if !sm.hasQuorumFault {
		return nil
	}
	return sm.quorumByCluster[clusterIndex]
}

// quorumLossWarnings returns a warning for each cluster whose controllers lose their majority. The
// loss affects no metric unless a broker fails too, so it would otherwise go unnoticed.
func (sm *simulation) quorumLossWarnings() (warnings []diag.Warning) {
	_, last := sm.loadAndRunEnd()
	for c, h := range sm.quorumByCluster {
		if slices.ContainsFunc(h, func(p quorumPeriod) bool { return !p.hasMajority && min(p.To, last).Sub(p.From) > time.Second }) {
			name := ""
			if len(sm.spec.Clusters) > 1 {
				name = " of cluster " + sm.spec.Clusters[c].Name
			}
			warnings = append(warnings, diag.QuorumLost.Warning(
				"the controllers"+name+" lost their quorum: no broker is fenced and no leader is elected until a majority is back"))
		}
	}
	return warnings
}
