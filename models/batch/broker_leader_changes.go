package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// stepShare is what a partition costs a broker whose metadata has changed because another
// broker, or it itself, is leaving, as a share of a start: it takes these changes one after
// the other, each with a line in its log, in code that its process has hardly ever run
// (ReplicaManager.applyLocalLeadersDelta, applyLocalFollowersDelta). Three brokers of 4.3.1
// that were stopped beside idle ones needed 45, 21 and 21 ms for 65 partitions where a start
// took 1.7 s, and two beside hardly anything 0.45 and 0.56 s for 1,553.
const stepShare = 1.0 / 5000

// A walk is a broker applying the leadership changes of a departure, another one's or its own,
// one partition at a time. First come those that it leads from now on, whose fetching it has ended before;
// then those that it follows, and only when it is through does it begin to fetch them. Each
// list has places in the metadata log.
type walk struct {
	flush    int     // the last one whose unused partitions are in it
	going    bool    // it is under way
	leads    []int32 // partitions that it is to lead
	resigns  []int32 // that it led, and still leads until it gets there
	follows  []int32 // that it followed before
	followed int     // how many of these it has yet to get to
	// Partitions that no group uses are not simulated, but gone through.
	idleLeads, idleFollows int
	moved                  []replicaID // replicas that lead no longer, whose readers hear of it at the end
}

// Step is a broker's metadata thread taking the change of one partition; it returns when
// that is done.
func (m *machines) Step(b int, at sim.Time) sim.Time {
	work := time.Duration(stepShare * float64(m.host.Hardware(b).CleanLoad.Median))
	_, end := m.host.ServeBackground(at, b, work)
	m.did(b, end, work)
	return end
}

// walkLater puts a change of a partition into a broker's walk.
func (s *servers) walkLater(now sim.Time, b nodeID, change int32, number int) {
	walk := &s.net.brokers[b].walk
	if walk.flush != number {
		walk.flush = number
		idle := s.idleLogs()
		leads := idle / max(1, s.plan.brokers-1)
		if s.net.brokers[b].shutdown {
			leads = 0
		}
		walk.idleLeads, walk.idleFollows = walk.idleLeads+leads, walk.idleFollows+idle-leads
	}
	c := &s.cluster.control.log[change]
	r := s.cluster.replicaOn(c.Partition, int(b))
	rep := &s.cluster.replicas[r]
	switch {
	case c.State.Leader == rep.index:
		if rep.role != roleLeader {
			s.removeFromFetcher(now, r)
		}
		walk.leads = append(walk.leads, change)
	case rep.role == roleLeader:
		walk.resigns = append(walk.resigns, change)
	default:
		walk.follows = append(walk.follows, change)
		walk.followed++
	}
	if !walk.going {
		s.nextStep(now, b)
	}
}

// nextStep goes on with a broker's walk, or ends it.
func (s *servers) nextStep(now sim.Time, b nodeID) {
	walk := &s.net.brokers[b].walk
	walk.going = len(walk.leads)+len(walk.resigns)+walk.followed > 0
	if walk.going {
		s.engine.Schedule(now, evWork, b, int64(s.net.newMessage(msgStep, b, b)))
		return
	}
	for _, change := range walk.follows {
		s.takeChange(now, b, change)
	}
	s.resigned = append(s.resigned, walk.moved...)
	walk.follows, walk.moved = walk.follows[:0], walk.moved[:0]
	s.failConsumers(now)
	s.wakeFetchers(now)
}

// onStep ends a step. Kafka goes through hash maps, so that any partition may be next.
func (s *servers) onStep(now sim.Time, id msgID) {
	b := s.net.messages[id].to
	s.net.free(id)
	walk, draws := &s.net.brokers[b].walk, &s.net.machines.life[b]
	if n := len(walk.leads) + walk.idleLeads; n > 0 {
		if i := draws.IntN(n); i < len(walk.leads) {
			s.takeStep(now, b, &walk.leads, i)
		} else {
			walk.idleLeads--
		}
	} else {
		switch i := draws.IntN(len(walk.resigns) + walk.followed + walk.idleFollows); {
		case i < len(walk.resigns):
			s.takeStep(now, b, &walk.resigns, i)
		case i < len(walk.resigns)+walk.followed:
			walk.followed--
		default:
			walk.idleFollows--
		}
	}
	s.nextStep(now, b)
}

// takeStep takes one change out of a list and applies it.
func (s *servers) takeStep(now sim.Time, b nodeID, list *[]int32, i int) {
	change := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	s.takeChange(now, b, change)
	walk := &s.net.brokers[b].walk
	walk.moved, s.resigned = append(walk.moved, s.resigned...), s.resigned[:0]
	s.wakeFetchers(now)
}

// takeChange applies the change of a partition at a place in the metadata log.
func (s *servers) takeChange(now sim.Time, b nodeID, change int32) {
	c := &s.cluster.control.log[change]
	s.applyPartition(now, b, c.Partition, &c.State)
}
