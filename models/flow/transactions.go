package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// abortedShare returns the share of a stream's records whose transactions time out. These records
// load the brokers like any others.
func (s *stream) abortedShare(spec *scenario.Spec) float64 {
	writer := &spec.Producers[s.producer]
	if s.forwarder != noIndex {
		writer = spec.Groups[s.forwarder].Writer
	}
	return writer.AbortedShare(&spec.Clusters[spec.Topics[s.topic].Cluster].Config)
}

// shareSkippedBy returns the share of a stream's records that a group never receives because it
// reads only committed transactions.
func (s *stream) shareSkippedBy(spec *scenario.Spec, g *scenario.Group) float64 {
	if !g.Config.ReadCommitted {
		return 0
	}
	return s.abortedShare(spec)
}

// records returns how many records the group receives from the stream between two times.
func (r consumedStream) records(from, to sim.Time) float64 {
	return (1 - r.abortedFraction) * r.stream.records(from, to)
}

// rate returns how many records per second the group receives from the stream.
func (r consumedStream) rate(at sim.Time) float64 { return (1 - r.abortedFraction) * r.stream.rate(at) }

// peakRate returns an upper bound on the records per second that the group receives from the stream
// between two times.
func (r consumedStream) peakRate(from, to sim.Time) float64 {
	return (1 - r.abortedFraction) * r.stream.peakRate(from, to)
}

// shareLostToAborts returns the share of a producer's records that are never delivered because a
// transaction times out, either the producer's own or that of a group that forwards them.
func (p *plan) shareLostToAborts(producer int) (share float64) {
	for i := range p.streams {
		if s := &p.streams[i]; s.producer == producer && s.source == i {
			share += s.fraction * (1 - p.survivingShare(i))
		}
	}
	return min(share, 1)
}

// survivingShare returns the share of a stream's records that no abort hides from a consumer. As in
// the batch model, aborted records count as delivered only if the topic has consumers and all of
// them read uncommitted records.
func (p *plan) survivingShare(stream int) float64 {
	s := &p.streams[stream]
	share := 1 - s.abortedShare(p.spec)
	read, committed := false, false
	for g := range p.spec.Groups {
		if group := &p.spec.Groups[g]; slices.Contains(group.Topics, s.topic) {
			read, committed = true, committed || group.Config.ReadCommitted
		}
	}
	if read && !committed {
		share = 1
	}
	downstream := 1.0
	for i := stream + 1; i < len(p.streams); i++ { // a forwarded stream comes after its source
		if next := &p.streams[i]; next.forwarder != noIndex && next.source == stream {
			downstream = min(downstream, p.survivingShare(i))
		}
	}
	return share * downstream
}
