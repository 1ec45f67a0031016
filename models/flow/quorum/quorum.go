// Package quorum determines which KRaft controller of a cluster is active at each time of a run of the flow
// model. Simulate drives the state machine of models/kafka/controller from an Input, and returns a History.
// It changes nothing else, and draws from its own random stream.
package quorum

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An Outage is a period in which the process of a controller is down or paused.
type Outage struct {
	timespan.Span
	ClusterIndex, Voter int
	Kind                scenario.FaultKind // ControllerCrash, MachineLoss, BrokerPause or BrokerStop
}

// VoterFaultKind returns the effect that a fault of a machine or process has on a controller that
// runs there.
func VoterFaultKind(kind scenario.FaultKind) scenario.FaultKind {
	switch kind { //nolint:exhaustive // all other faults kill the process
	case scenario.MachineLoss, scenario.RackLoss:
		return scenario.MachineLoss
	case scenario.BrokerPause, scenario.BrokerStop:
		return kind
	}
	return scenario.ControllerCrash
}

// Input holds everything that determines the history of one cluster's quorum.
type Input struct {
	Cluster        *scenario.Cluster
	ClusterIndex   int // names the random stream
	Seed           uint64
	Outages        []Outage   // of this cluster's controllers
	NetworkChanges []sim.Time // times at which CanConnect can change
	// CanConnect reports whether no network partition separates two controllers.
	CanConnect func(a, b int, at sim.Time) bool
}

// Simulate runs Kafka's quorum state machine through the outages, and returns which controller is active when.
func Simulate(in *Input) History {
	c := in.Cluster
	outages := slices.Clone(in.Outages)
	times := slices.Clone(in.NetworkChanges)
	for i := range outages {
		// A controller votes halfway through its startup (votingStartupFraction in models/batch).
		if x := &outages[i]; x.Kind != scenario.BrokerPause {
			x.To = x.To.Add(c.Brokers[0].Hardware.CleanLoad.Median / 2)
		}
		times = append(times, outages[i].From, outages[i].To)
	}
	slices.Sort(times)
	q := newSimulation(c, in.Seed, in.ClusterIndex)
	for _, at := range slices.Compact(times) {
		if at == sim.Never {
			break
		}
		q.completeElectionBy(at)

		outageOf := func(v int) int {
			return slices.IndexFunc(outages, func(x Outage) bool { return x.Voter == v && x.Contains(at) })
		}
		isRunning := func(v int) bool { return outageOf(v) < 0 }
		for v := range c.VoterCount() {
			canReach := func(other int) bool { return in.CanConnect(v, other, at) }
			if i := outageOf(v); i >= 0 {
				q.apply(at, q.quorum.OnVoterDown(at, kafka.BrokerID(v), outages[i].cause(), q.draws()))
			} else if controller.IsVoterIsolated(c.VoterCount(), canReach, isRunning) {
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
func (x *Outage) cause() controller.VoterDownCause {
	switch x.Kind { //nolint:exhaustive // the other faults kill the process
	case scenario.BrokerPause:
		return controller.VoterUnreachable
	case scenario.BrokerStop:
		return controller.VoterStopped
	}
	return controller.VoterCrashed
}

// A simulation drives a controller.Quorum and records its history.
type simulation struct {
	quorum         *controller.Quorum
	history        History
	electionEndsAt sim.Time // Never if no election is pending
	random         rng.Stream
}

func newSimulation(c *scenario.Cluster, seed uint64, clusterIndex int) *simulation {
	first := batch.FirstActiveVoterIndex(c, seed)
	voters := make([]kafka.BrokerID, c.VoterCount())
	for i := range voters {
		voters[i] = kafka.BrokerID((first + i) % len(voters))
	}
	return &simulation{
		quorum: controller.NewQuorum(controller.NewQuorumConfig(c), voters), electionEndsAt: sim.Never,
		random:  rng.New(seed, fmt.Sprint("cluster/", clusterIndex+1), "quorum"),
		history: History{{timespan.Span{From: -1, To: sim.Never}, first, true, true}},
	}
}

// draws returns the random numbers that decide the next election. Only the winner and the
// approximate duration matter, because incidents are timed by the batch model.
func (q *simulation) draws() *controller.QuorumRandomDraws {
	d := &controller.QuorumRandomDraws{FetchAgeFraction: q.random.Float64(), PreVoteCycleFraction: q.random.Float64()}
	for i := range d.SkewFractionByVoter {
		d.SkewFractionByVoter[i] = q.random.Float64()
	}
	d.SplitVoteTimeoutFractions = [2]float64{q.random.Float64(), q.random.Float64()}
	return d
}

func (q *simulation) apply(at sim.Time, e controller.QuorumEffect) {
	last := q.history[len(q.history)-1].Voter
	switch e.Change {
	case controller.QuorumElecting:
		q.history.start(at, Period{Voter: last, HasMajority: true})
		q.electionEndsAt = e.LeaderActiveAt
	case controller.QuorumLost:
		q.history.start(at, Period{Voter: last})
	case controller.QuorumResumed:
		q.history.start(at, Period{Voter: int(e.LeaderID), IsActive: true, HasMajority: true})
	case controller.QuorumUnchanged:
	}
}

func (q *simulation) completeElectionBy(at sim.Time) {
	if q.electionEndsAt > at || q.electionEndsAt == sim.Never {
		return
	}
	if id, ok := q.quorum.CompleteElection(q.electionEndsAt); ok {
		q.history.start(q.electionEndsAt, Period{Voter: int(id), IsActive: true, HasMajority: true})
	}
	q.electionEndsAt = sim.Never
}
