package batch

import (
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A refresh is how much a member wants new metadata. Java knows one way: the request
// waits until the last one is retry.backoff.ms old (Metadata.timeToNextUpdate). kgo has
// three (pkg/kgo/metadata.go).
type refresh uint8

const (
	noRefresh refresh = iota
	// refreshIfOld is triggerUpdateMetadata(false), of a fetch that failed: while the
	// last answer is younger than metadata_min_age it is dropped, not put off. Only the
	// next failure asks again, and back-offs grow to 5 s.
	refreshIfOld
	// refreshLater is triggerUpdateMetadata(true), of an answer that lacked a leader: it
	// waits until the last request is that old.
	refreshLater
	// refreshNow is triggerUpdateMetadataNow, of an error that a leader answered.
	refreshNow
)

// kgo asks at once, and again 250 ms after each answer that lacks something, 8 times in
// all (metadata.go updateMetadataLoop); even then 10 ms after the last request at the
// earliest.
const (
	kgoQuickRounds  = 8
	kgoQuickWait    = 250 * time.Millisecond
	kgoLeastSpacing = 10 * time.Millisecond
)

// oftenest is how often a member asks at most whose metadata is always too old: each request then stands for all that
// a Java client sends meanwhile, as next to none of them would bring anything new.
const oftenest = kgoLeastSpacing

// A metadataState is when a member asked for metadata and will ask again.
type metadataState struct {
	under    bool          // a request is under way
	round    int64         // ticket of the request to come; 0: none
	due      sim.Time      // when that is
	asked    sim.Time      // end of the last request; -1: none
	answered sim.Time      // last answer; -1: none
	quick    int           // kgo: rounds since refreshNow began them; 0: it did not
	next     refresh       // kgo: wanted while a request was under way
	aging    bool          // there is an evMetadataAge
	older    time.Duration // than it is the last answer counts for metadata.max.age.ms
}

// tooOld is when a member's metadata is metadata.max.age.ms old.
func (m *memberState) tooOld() sim.Time {
	return m.metadata.answered.Add(max(m.config.Config.MetadataMaxAge, oftenest) - m.metadata.older)
}

// countRequests charges a broker that has answered for the requests for which that one stands.
func (cl *clients) countRequests(now sim.Time, m *memberState, answer *message) {
	c, s := &m.config.Config, &m.metadata
	if c.MetadataMaxAge >= oftenest || s.asked < 0 {
		return
	}
	took, pause := now.Sub(s.due), min(s.due.Sub(s.asked), oftenest)
	if more := float64(took+pause)/float64(took+max(c.MetadataMaxAge, c.RetryBackoff)) - 1; more > 0 {
		cl.net.repeat(now, int(answer.from), more, metadataRequest, float64(answer.bytes))
	}
}

// ageMetadata waits for the end of metadata.max.age.ms. One event a member does.
func (cl *clients) ageMetadata(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	s := &m.metadata
	if due := m.tooOld(); !s.aging && due < cl.loadEnd.Add(cl.plan.spec.Drain) {
		s.aging = true
		cl.engine.Schedule(max(now, due), evMetadataAge, m.node, int64(cl.net.processes[m.node].inc))
	}
}

// onMetadataAge looks whether the last answer is as old as that, and asks for another.
func (cl *clients) onMetadataAge(now sim.Time, i memberID, inc int64) {
	m := &cl.cluster.consumers.members[i]
	s := &m.metadata
	if m.down || int64(cl.net.processes[m.node].inc) != inc {
		return
	}
	s.aging = false
	if now < m.tooOld() {
		cl.ageMetadata(now, i)
		return
	}
	s.older = 0
	cl.wantMetadata(now, i, refreshLater)
}

// wantMetadata makes a member refresh its metadata, when its client allows.
func (cl *clients) wantMetadata(now sim.Time, i memberID, how refresh) {
	m := &cl.cluster.consumers.members[i]
	s := &m.metadata
	if m.down {
		return
	}
	if m.config.Client == scenario.Java {
		if s.round == 0 && !s.under {
			cl.planMetadata(i, s.allowed(now, m.config.Config.RetryBackoff))
		}
		return
	}
	age := m.config.Config.MetadataMinAge
	switch {
	case how == refreshIfOld && s.answered >= 0 && now < s.answered.Add(age):
	case s.under:
		s.next = max(s.next, how)
	case how == refreshNow && s.round == 0:
		s.quick = 1
		cl.planMetadata(i, s.allowed(now, kgoLeastSpacing))
	case how == refreshNow && s.quick == 0: // it waits for the least age no longer
		if at := s.allowed(now, kgoLeastSpacing); at < s.due {
			cl.planMetadata(i, at)
		}
	case s.round == 0:
		s.quick = 0
		cl.planMetadata(i, s.allowed(now, age))
	}
}

// allowed is the earliest time of a request that comes so long after the last one.
func (s *metadataState) allowed(now sim.Time, after time.Duration) sim.Time {
	if s.asked < 0 {
		return now
	}
	return max(now, s.asked.Add(after))
}

// planMetadata sets the time of a member's next metadata request.
func (cl *clients) planMetadata(i memberID, at sim.Time) {
	m := &cl.cluster.consumers.members[i]
	cl.net.tickets++
	m.metadata.round, m.metadata.due = cl.net.tickets, at
	cl.engine.Schedule(at, evMemberMetadata, m.node, cl.net.tickets)
}

// onMemberMetadata sends the request.
func (cl *clients) onMemberMetadata(now sim.Time, i memberID, round int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.metadata.round != round {
		return
	}
	m.metadata.round, m.metadata.under = 0, true
	cl.requestMetadata(now, m.node, kafka.NoBroker)
}

// memberMetadata takes an answer over.
func (cl *clients) memberMetadata(now sim.Time, node nodeID, msg *message) {
	i := cl.memberOf(node)
	m := &cl.cluster.consumers.members[i]
	s := &m.metadata
	s.under = false
	if !m.franzGo() {
		cl.learnNodes(m, msg.from)
		cl.countRequests(now, m, msg)
	}
	s.asked, s.answered = now, now
	var lacking, moved bool
	if m.franzGo() {
		cl.closeSources(m, msg.from)
		lacking, moved = learnKgo(m, cl.flatViews(m.group, msg.views))
	} else {
		lacking = learnJava(m, cl.flatViews(m.group, msg.views))
	}
	cl.nextRound(now, i, lacking)
	if moved {
		cl.restartSession(now, i)
	}
	cl.sendValidations(now, i) // that wait for this answer, or for a new leader
	cl.ageMetadata(now, i)
	cl.noticePartitions(now, i, msg.views)
	cl.tryConsume(now, i)
}

// flatViews yields what a metadata answer to a member of a group says, by flat partition:
// the flat list follows the group's topics (plan.subscribe), and so does the answer.
func (cl *clients) flatViews(group int, views [][]producer.PartitionView) iter.Seq2[int32, *producer.PartitionView] {
	return func(yield func(int32, *producer.PartitionView) bool) {
		first := int32(0)
		for i, t := range cl.plan.spec.Groups[group].Topics {
			for k := range views[i] {
				if !yield(first+int32(k), &views[i][k]) {
					return
				}
			}
			first += int32(cl.plan.topics[t].count)
		}
	}
}

// learnJava is Metadata.update; it reports whether a partition that the member owns has
// no leader, or one that is older than what an error has told.
func learnJava(m *memberState, views iter.Seq2[int32, *producer.PartitionView]) (lacking bool) {
	for f, p := range views {
		if p.Epoch < m.epoch[f] {
			lacking = true
			continue
		}
		m.epoch[f] = p.Epoch
		m.leader[f] = -1
		if p.Leader > 0 {
			m.leader[f] = nodeID(p.Leader) - 1
		} else if m.slot[f] >= 0 {
			lacking = true
		}
	}
	return lacking
}

// learnKgo is mergeTopicPartitions: a partition without a leader keeps its old one. It
// reports whether there is such a partition in a topic of the member, its own or not,
// and whether any leader has changed.
func learnKgo(m *memberState, views iter.Seq2[int32, *producer.PartitionView]) (lacking, moved bool) {
	for f, p := range views {
		if p.Leader <= 0 || p.Epoch < m.epoch[f] {
			lacking = true
			continue
		}
		moved = m.moveCursor(f, nodeID(p.Leader)-1, p.Epoch) || moved
	}
	return lacking, moved
}

// nextRound goes on after an answer, which lacked something or did not: with what was
// asked for meanwhile, or with another look.
func (cl *clients) nextRound(now sim.Time, i memberID, lacking bool) {
	m := &cl.cluster.consumers.members[i]
	s := &m.metadata
	next := s.next
	s.next = noRefresh
	if lacking && s.quick > 0 && s.quick < kgoQuickRounds {
		s.quick++
		cl.planMetadata(i, now.Add(min(kgoQuickWait, m.config.Config.MetadataMinAge)))
		return
	}
	if lacking {
		next = max(next, refreshLater)
	}
	if next != noRefresh {
		cl.wantMetadata(now, i, max(next, refreshLater))
	}
}

// memberMetadataFailed lets a member ask again, when its client allows.
func (cl *clients) memberMetadataFailed(now sim.Time, node nodeID) {
	i := cl.memberOf(node)
	s := &cl.cluster.consumers.members[i].metadata
	s.under = false
	s.asked = now
	s.quick = 0
	cl.nextRound(now, i, true)
}

// noticePartitions tells a member's machine when metadata names more partitions than
// before.
func (cl *clients) noticePartitions(now sim.Time, i memberID, views [][]producer.PartitionView) {
	m := &cl.cluster.consumers.members[i]
	count := 0
	for _, view := range views {
		count += len(view)
	}
	if count == m.known {
		return
	}
	m.known = count
	known := make([]groups.TopicPartitions, len(views))
	for k := range views {
		known[k] = groups.TopicPartitions(len(views[k]))
	}
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnTopics(now, known, out)
	})
}
