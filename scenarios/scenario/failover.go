package scenario

import (
	"slices"
	"time"
)

// A Failover is the move of a consumer group to its topics' counterparts in another cluster. The group's first
// group_switch fault starts it. A group_switch without a Failover stays in its cluster, and the group's own topics
// represent a mirror that has every record.
type Failover struct {
	Fault   int   // index into Spec.Faults
	Group   int   // index into Spec.Groups
	Cluster int   // the standby cluster
	Topics  []int // the counterpart of each of the group's Topics, in their order
	Forward *int  // the topic to which the group forwards records afterwards; nil if it forwards none
}

// Failovers returns the failovers of consumer groups, in the order of the groups.
func (s *Spec) Failovers() (all []Failover) {
	if len(s.Clusters) < 2 || !s.HasFaultOfKind(GroupSwitchToMirror) {
		return nil
	}
	for g := range s.Groups {
		if x, ok := s.FailoverOf(g); ok {
			all = append(all, x)
		}
	}
	return all
}

// FailoverOf returns the failover of a group. Unless the fault names the standby, it is the first other cluster
// that receives the records of all the group's topics.
func (s *Spec) FailoverOf(group int) (Failover, bool) {
	fault := s.firstSwitchOf(group)
	if fault < 0 {
		return Failover{}, false
	}
	g := &s.Groups[group]
	named := s.Faults[fault].Switch.To
	for c := range s.Clusters {
		if c == g.Cluster || (named != nil && c != *named) {
			continue
		}
		x := Failover{
			Fault:   fault,
			Group:   group,
			Cluster: c,
			Topics:  s.standbyTopics(g.Topics, c, named != nil),
			Forward: g.Forward,
		}
		if len(x.Topics) < len(g.Topics) {
			continue
		}
		if g.Forward != nil && s.Topics[*g.Forward].Cluster == g.Cluster {
			if other, _ := s.Counterpart(*g.Forward, c); other >= 0 {
				x.Forward = &other
			}
		}
		if x.Forward == nil || !slices.Contains(x.Topics, *x.Forward) { // A mirror cannot move to its own output.
			return x, true
		}
	}
	return Failover{}, false
}

// standbyTopics returns the counterparts of topics in a cluster. Unless a fault names the cluster, it omits those that
// receive no records.
func (s *Spec) standbyTopics(topics []int, cluster int, isNamed bool) (counterparts []int) {
	for _, t := range topics {
		if other, receivesRecords := s.Counterpart(t, cluster); other >= 0 && (receivesRecords || isNamed) {
			counterparts = append(counterparts, other)
		}
	}
	return counterparts
}

// firstSwitchOf returns the index of a group's earliest group_switch fault, or -1.
func (s *Spec) firstSwitchOf(group int) int {
	first := -1
	for i := range s.Faults {
		f := &s.Faults[i]
		if f.Kind == GroupSwitchToMirror && f.Target.Group == group && (first < 0 || f.At < s.Faults[first].At) {
			first = i
		}
	}
	return first
}

// Counterpart returns the topic that takes the place of a topic in another cluster, or -1. That is the topic to
// which it is mirrored, or else the one to which its producers move, or else the one with its name. receivesRecords
// is false in the last case.
func (s *Spec) Counterpart(topic, cluster int) (counterpart int, receivesRecords bool) {
	if mirror := s.MirrorOf(topic, cluster); mirror >= 0 {
		return *s.Groups[mirror].Forward, true
	}
	for i := range s.Producers {
		if p := &s.Producers[i]; slices.Contains(p.TopicIndexes(), topic) {
			for _, t := range s.AlternativeTopics(p, topic) {
				if s.Topics[t].Cluster == cluster {
					return t, true
				}
			}
		}
	}
	return slices.IndexFunc(s.Topics, func(t Topic) bool {
		return t.Cluster == cluster && t.Name == s.Topics[topic].Name
	}), false
}

// MirrorOf returns the first of MirrorCandidates, or -1.
func (s *Spec) MirrorOf(topic, cluster int) int {
	if all := s.MirrorCandidates(topic, cluster); len(all) > 0 {
		return all[0]
	}
	return -1
}

// MirrorCandidates returns those of the groups that forward a topic directly to another cluster
// that are most likely its mirror. MirrorMaker 2 is preferred, and then a group whose output is
// named TOPIC or CLUSTER.TOPIC.
func (s *Spec) MirrorCandidates(topic, cluster int) (groups []int) {
	source := &s.Topics[topic]
	best := 0
	for i := range s.Groups {
		g := &s.Groups[i]
		rank := 0
		if !s.IsMirror(g) || s.Topics[*g.Forward].Cluster != cluster || !slices.Contains(g.Topics, topic) {
			continue
		}
		if s.IsMirrorMaker(g) {
			rank += 2
		}
		name := s.Topics[*g.Forward].Name
		if name == source.Name || name == s.Clusters[source.Cluster].Name+"."+source.Name {
			rank++
		}
		if rank > best {
			groups = nil
			best = rank
		}
		if rank == best {
			groups = append(groups, i)
		}
	}
	return groups
}

// DestinationTopic returns the topic to which the evacuations send a producer's records for topic at the given
// time. If the destination of an evacuation is itself evacuated, the records are redirected again.
func (s *Spec) DestinationTopic(p *Producer, topic int, at time.Duration) int {
	for range s.Clusters {
		next := -1
		for i := range s.Faults {
			f := &s.Faults[i]
			if f.Kind == ClusterEvacuation && f.Target.Cluster == s.Topics[topic].Cluster && f.At <= at &&
				at-f.At < f.Duration {
				next = s.EvacuationTopic(p, topic, f.To)
			}
		}
		if next < 0 {
			return topic
		}
		topic = next
	}
	return topic
}

// AlternativeTopics returns the other topics to which a producer can move the records of one of its
// topics, in ascending
// order: its standby and the destinations of evacuations.
func (s *Spec) AlternativeTopics(p *Producer, topic int) (topics []int) {
	if len(s.Clusters) == 1 {
		return nil
	}
	if p.Standby != nil {
		topics = append(topics, p.Standby.Topic)
	}
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Kind == ClusterEvacuation {
			topics = append(topics, s.DestinationTopic(p, topic, f.At),
				s.DestinationTopic(p, topic, f.At+min(f.Duration, s.Duration)))
		}
	}
	slices.Sort(topics)
	return slices.DeleteFunc(slices.Compact(topics), func(t int) bool { return t == topic })
}

// CanChangeCluster reports whether a standby or an evacuation can move a producer.
func (s *Spec) CanChangeCluster(p *Producer) bool {
	return slices.ContainsFunc(p.TopicIndexes(), func(t int) bool { return len(s.AlternativeTopics(p, t)) > 0 })
}

// TopicsWrittenBy returns a producer's topics, and those to which it can move, in ascending order.
func (s *Spec) TopicsWrittenBy(p *Producer) []int {
	topics := slices.Clone(p.TopicIndexes())
	for _, t := range p.TopicIndexes() {
		topics = append(topics, s.AlternativeTopics(p, t)...)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}
