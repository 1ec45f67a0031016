package setup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// DeclaredSpec returns the scenario without its standby groups, as results describe it.
func (p *Scenario) DeclaredSpec() *scenario.Spec { return p.StandbyGroups.RemoveFrom(p.Spec) }

// StreamsOfGroup returns the indexes of the record streams that a group consumes, topic by topic.
func (p *Scenario) StreamsOfGroup(group int) (streams []int) {
	for _, t := range p.Spec.Groups[group].Topics {
		streams = append(streams, p.StreamIndexesByTopic[t]...)
	}
	return streams
}

// CopyOnStandby returns the stream in which a standby group finds the records of a stream that the original group
// consumes, or NoIndex. Both have the same records in the same order, so equal counts stand for equal records.
func (p *Scenario) CopyOnStandby(x *scenario.StandbyGroup, stream int) int {
	origin := p.fullyCopiedStreamOf(stream)
	position := slices.Index(p.Spec.Groups[x.Group].Topics, p.Streams[stream].TopicIndex)
	for _, i := range p.StreamIndexesByTopic[x.Topics[position]] {
		if origin != NoIndex && p.fullyCopiedStreamOf(i) == origin {
			return i
		}
	}
	return NoIndex
}

// fullyCopiedStreamOf is like Run.OriginalStreamOf, but returns NoIndex if a standby group forwards
// the records, because that group begins in the middle of its input.
func (p *Scenario) fullyCopiedStreamOf(stream int) int {
	for ; p.Streams[stream].ForwardingGroupIndex != NoIndex; stream = p.Streams[stream].SourceStreamIndex {
		if p.StandbyGroups.WithIndex(p.Streams[stream].ForwardingGroupIndex) != nil {
			return NoIndex
		}
	}
	return stream
}

// IsContinuation reports whether a standby group has forwarded the records of a stream. They then follow those that the
// original group has forwarded, instead of being a second copy of them.
func (p *Scenario) IsContinuation(s *recordstream.Stream) bool {
	return s.ForwardingGroupIndex != NoIndex &&
		(p.StandbyGroups.WithIndex(s.ForwardingGroupIndex) != nil ||
			p.fullyCopiedStreamOf(s.SourceStreamIndex) == NoIndex)
}

// GroupsForwardingTo returns the groups that forward a stream to a cluster, either directly or through other topics.
// It leaves out a group that fails over to a copy of the stream, because its backlog does not stay behind.
func (p *Scenario) GroupsForwardingTo(cluster, stream int) []int {
	return slices.DeleteFunc(slices.Clone(p.groupIndexesByTopic[p.Streams[stream].TopicIndex]), func(g int) bool {
		if x := p.StandbyGroups.Replacing(g); x != nil && p.CopyOnStandby(x, stream) != NoIndex {
			return true
		}
		return !p.ForwardsTo(g, cluster)
	})
}

// ForwardsTo reports whether a group's output reaches a cluster, either directly or through other topics.
func (p *Scenario) ForwardsTo(group, cluster int) bool {
	to := p.Spec.Groups[group].Forward
	return to != nil && slices.ContainsFunc(p.Spec.TopicsReachedFrom(*to), func(t int) bool {
		return p.Spec.Topics[t].Cluster == cluster
	})
}

// IsMirroredOnlyForFailover reports whether only standby groups read the mirrors of a topic. Nothing then misses a
// record that was not mirrored, if the original groups have processed it.
func (p *Scenario) IsMirroredOnlyForFailover(topic int) bool {
	var readers []int
	for _, i := range p.groupIndexesByTopic[topic] {
		if g := &p.Spec.Groups[i]; p.Spec.IsMirror(g) {
			readers = append(readers, p.groupIndexesByTopic[*g.Forward]...)
		}
	}
	return len(readers) > 0 && p.StandbyGroups.WithIndex(slices.Min(readers)) != nil
}
