package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// votingStartupFraction is the fraction of a clean startup after which a controller takes part in
// elections. KafkaRaftServer.startup starts the controller and its raft client first, and in
// combined mode then starts the broker, which registers at registrationStartupFraction. One half is an
// estimate.
const votingStartupFraction = 1.0 / 2

// FirstActiveVoterIndex returns the index among a cluster's voters of the controller that is active
// at the start of the run with the given seed. Unless the cluster names one, it is chosen uniformly
// at random.
func FirstActiveVoterIndex(c *scenario.Cluster, seed uint64) int {
	if c.FirstActiveVoter > 0 {
		return c.FirstActiveVoter - 1
	}
	stream := rng.New(seed, "controllers", "first leader")
	return stream.IntN(c.VoterCount())
}

// initialVoters returns a cluster's controllers, starting with the one that is active at the start of a
// replication.
func (s *servers) initialVoters(c *clusterInfo) []kafka.BrokerID {
	n := len(c.voters)
	first := FirstActiveVoterIndex(c.Cluster, s.seed)
	voters := make([]kafka.BrokerID, 0, n)
	for i := range n {
		voters = append(voters, kafka.BrokerID(c.voters[(first+i)%n]))
	}
	return voters
}

// warnIfQuorumLost warns if a rack loss has taken down a majority of the dedicated controllers,
// which prevents all elections until they return.
func (s *servers) warnIfQuorumLost(f *scenario.Fault) {
	c := s.topology.clusters[f.Target.Cluster]
	if f.Kind != scenario.RackLoss || c.isCombined() {
		return
	}
	up := stats.CountFunc(c.voters, func(v nodeID) bool { return s.net.processes[v].up })
	if 2*up <= len(c.voters) {
		s.addWarning(diag.QuorumLost.Warningf(
			"%s left %d of %d controllers: no leader is elected until a majority is back",
			f.Reference(), up, len(c.voters)))
	}
}

// onVoterDown removes the controller of a node that has ended or is paused from the quorum, if the node has one.
func (s *servers) onVoterDown(now sim.Time, node nodeID, departure controller.VoterDownCause) {
	if s.isVoter(node) {
		s.removeVoter(now, node, departure)
		s.updateVoters(now, s.cluster.controllersOf(node))
	}
}

func (s *servers) removeVoter(now sim.Time, node nodeID, departure controller.VoterDownCause) {
	c := s.cluster.controllersOf(node)
	c.isVoterAbsent[s.voterIndex(node)] = true
	s.applyQuorumEffect(now, c, c.quorum.OnVoterDown(now, kafka.BrokerID(node), departure, s.drawQuorumTimings(c)))
	if c.activeController == node {
		s.deactivateController(c)
	}
}

// updateVoters removes the running voters that cannot reach a majority from a quorum, and adds those that can.
func (s *servers) updateVoters(now sim.Time, c *controllerQuorum) {
	for k, v := range c.voters {
		if !s.canVote(v) {
			continue
		}

		switch isIsolated := s.isVoterIsolated(v); {
		case isIsolated && !c.isVoterAbsent[k]:
			s.removeVoter(now, v, controller.VoterUnreachable)
		case !isIsolated && c.isVoterAbsent[k]:
			c.isVoterAbsent[k] = false
			s.applyQuorumEffect(now, c, c.quorum.OnVoterUp(now, kafka.BrokerID(v), s.drawQuorumTimings(c)))
		}
	}
}

func (s *servers) canVote(v nodeID) bool {
	return s.net.processes[v].votesInQuorum && !s.net.processes[v].paused
}

func (s *servers) isVoter(node nodeID) bool { return s.voterIndex(node) >= 0 }

// voterIndex returns the index of a node among the voters, or -1.
func (s *servers) voterIndex(node nodeID) int {
	return slices.Index(s.topology.clusterOf(node).voters, node)
}

// startController starts the process of a dedicated controller. It has few logs to load, and is
// assumed to have the same hardware as the first broker.
func (s *servers) startController(now sim.Time, node nodeID) {
	s.net.startProcess(node)
	inc := int64(s.net.processes[node].incarnation)
	stream := rng.New(rng.DeriveSeed(s.seed, uint64(inc)), entityName("server", int(node)+1), "start")
	latency := s.topology.clusterOf(node).Brokers[0].Hardware.CleanLoad
	wait := time.Duration(votingStartupFraction * float64(stream.LognormalDuration(latency.Median, latency.P99)))
	s.engine.Schedule(now.Add(wait), evControllerJoinsQuorum, node, inc)
}

// beginVoting lets a controller that has started take part in elections, provided that it can reach
// a majority of the voters.
func (s *servers) beginVoting(now sim.Time, node nodeID) {
	s.net.processes[node].votesInQuorum = true
	s.updateVoters(now, s.cluster.controllersOf(node))
}

func (s *servers) isVoterIsolated(v nodeID) bool {
	voters := s.topology.clusterOf(v).voters
	canReach := func(other int) bool { return v == voters[other] || s.net.canReach(v, voters[other]) }
	isRunning := func(other int) bool { return s.canVote(voters[other]) }
	return controller.IsVoterIsolated(len(voters), canReach, isRunning)
}
