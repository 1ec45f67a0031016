package batch

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// voteShare is after which share of a clean start a controller takes part in elections.
// KafkaRaftServer.startup starts the controller with its raft client first, and in
// combined mode the broker after it, which registers at registerShare. That it is half
// of the start is a judgement.
const voteShare = 1.0 / 2

// firstVoters are the controllers, beginning with the one that is active when a
// replication begins. Which one won the last election of a cluster is chance: each as
// often as the others.
func (s *servers) firstVoters() []kafka.BrokerID {
	n := len(s.plan.voters)
	first := 0
	if n > 1 {
		stream := rng.New(s.seed, "controllers", "first leader")
		first = stream.IntN(n)
	}
	voters := make([]kafka.BrokerID, 0, n)
	for i := range n {
		voters = append(voters, kafka.BrokerID(s.plan.voters[(first+i)%n]))
	}
	return voters
}

// noteQuorumGone warns of a lost rack that took the majority of the dedicated controllers
// along: nothing is elected until they are back.
func (s *servers) noteQuorumGone(f *scenario.Fault) {
	if f.Kind != scenario.RackLoss || s.plan.combined {
		return
	}
	up := 0
	for _, v := range s.plan.voters {
		if s.net.processes[v].up {
			up++
		}
	}
	if 2*up <= len(s.plan.voters) {
		s.warn(fmt.Sprintf("rack_loss (line %d) left %d of %d controllers: no leader is elected until a majority is back",
			f.Line, up, len(s.plan.voters)))
	}
}

// voterDown takes a combined node's or a dedicated controller's vote away.
func (s *servers) voterDown(now sim.Time, node nodeID, how controller.Departure) {
	if !s.isVoter(node) {
		return
	}
	s.quorumEffect(now, s.cluster.control.quorum.VoterDown(now, kafka.BrokerID(node), how, s.drawQuorum()))
	if s.cluster.control.active == node {
		s.deactivate()
	}
}

// voterUp gives it back, unless its process is still starting.
func (s *servers) voterUp(now sim.Time, node nodeID) {
	if s.isVoter(node) && s.net.processes[node].votes {
		s.quorumEffect(now, s.cluster.control.quorum.VoterUp(now, kafka.BrokerID(node), s.drawQuorum()))
	}
}

func (s *servers) isVoter(node nodeID) bool { return s.voterOf(node) >= 0 }

// voterOf is the index of a node among the voters, or -1.
func (s *servers) voterOf(node nodeID) int {
	for k, v := range s.plan.voters {
		if nodeID(v) == node {
			return k
		}
	}
	return -1
}

// startController starts a dedicated controller's process. It has few logs to load, and
// its machine is like the first broker's.
func (s *servers) startController(now sim.Time, node nodeID) {
	s.net.start(node)
	inc := int64(s.net.processes[node].inc)
	stream := rng.New(rng.Derive(s.seed, uint64(inc)), nameOf("server", int(node)+1), "start")
	law := s.plan.cluster.Brokers[0].Hardware.CleanLoad
	wait := time.Duration(voteShare * float64(stream.LognormalDuration(law.Median, law.P99)))
	s.engine.Schedule(now.Add(wait), evVote, node, inc)
}

// beginVoting lets a controller that has started take part in elections, if it reaches a
// majority.
func (s *servers) beginVoting(now sim.Time, node nodeID) {
	s.net.processes[node].votes = true
	k := s.voterOf(node)
	s.cluster.voterCut[k] = s.cutOff(k)
	if !s.cluster.voterCut[k] {
		s.voterUp(now, node)
	}
}

// cutOff says whether a voter does not reach a majority of all, itself among them.
func (s *servers) cutOff(k int) bool {
	reach := 0
	for _, other := range s.plan.voters {
		if v := s.plan.voters[k]; v == other || s.net.reachable(nodeID(v), nodeID(other)) {
			reach++
		}
	}
	return reach <= len(s.plan.voters)/2
}
