package setup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// topologicalGroupOrder returns the group indexes, ordered so that each group comes after the
// groups that forward records to its topics. A standby group also comes after the group that it replaces.
func topologicalGroupOrder(spec *scenario.Spec, standbyGroups scenario.StandbyGroups) []int {
	forwardersByTopic := make([][]int, len(spec.Topics))
	for g := range spec.Groups {
		if to := spec.Groups[g].Forward; to != nil {
			forwardersByTopic[*to] = append(forwardersByTopic[*to], g)
		}
	}
	order := make([]int, 0, len(spec.Groups))
	seen := make([]bool, len(spec.Groups))
	var visit func(g int)
	visit = func(g int) {
		if seen[g] {
			return
		}
		seen[g] = true
		visit(standbyGroups.DeclaredIndex(g))
		for _, t := range spec.Groups[g].Topics {
			for _, f := range forwardersByTopic[t] {
				visit(f)
			}
		}
		order = append(order, g)
	}
	for g := range spec.Groups {
		visit(g)
	}
	return order
}

// addForwardedStreams adds the record streams that forwarding groups write to their destination
// topics.
func (p *Scenario) addForwardedStreams() {
	for _, g := range p.groupSimulationOrder {
		to := p.Spec.Groups[g].Forward
		if to == nil {
			continue
		}
		for _, t := range p.Spec.Groups[g].Topics {
			for i := range p.Streams {
				source := &p.Streams[i]
				group := &p.Spec.Groups[g]
				if source.TopicIndex != t {
					continue
				}
				read := (1 - AbortedFractionSkippedBy(source, p.Spec, group)) * retry.ForwardedFraction(group)
				s := p.NewStream(source.ProducerIndex, *to, read*source.FractionOfProducerRate, source.RateCurve())
				s.ProducerClientIndex = NoIndex
				s.ForwardingGroupIndex = g
				s.SourceStreamIndex = i
				s.SetWriter(p.Spec, group.Writer)
				s.CopyActiveAndDropPeriods(source)
				s.WriterPeriod = p.forwardingPeriodOf(g, source)
				p.Streams = append(p.Streams, s)
			}
		}
	}
}

// forwardingPeriodOf returns when a group can forward the records of a stream, or nil if no failover limits that.
func (p *Scenario) forwardingPeriodOf(group int, source *recordstream.Stream) *timespan.Span {
	period := timespan.Span{To: sim.Never}
	if source.WriterPeriod != nil {
		period = *source.WriterPeriod
	}
	switch standby, departure := p.StandbyGroups.WithIndex(group), p.StandbyGroups.Replacing(group); {
	case standby != nil:
		period.From = max(period.From, sim.Time(standby.ResumeAt))
	case departure != nil: // A fault at the same instant still hits the last records.
		period.To = min(period.To, sim.Time(departure.StopAt)+1)
	default:
		return source.WriterPeriod
	}
	return &period
}

// OriginalStreamOf returns the stream to which the producer wrote the records of a stream.
func (run *Run) OriginalStreamOf(s *recordstream.Stream) *recordstream.Stream {
	for s.ForwardingGroupIndex != NoIndex {
		s = &run.Streams[s.SourceStreamIndex]
	}
	return s
}

// PooledForwardingDepth returns the largest number of groups with a shared node pool that forward a
// record before some group reads it.
func (p *Scenario) PooledForwardingDepth() (deepest int) {
	depthByTopic := make([]int, len(p.Spec.Topics))
	for _, i := range p.groupSimulationOrder {
		g := &p.Spec.Groups[i]
		depth := 0
		for _, t := range g.Topics {
			depth = max(depth, depthByTopic[t])
		}
		deepest = max(deepest, depth)
		if g.Forward == nil {
			continue
		}
		if p.Spec.SharesNodePool(p.StandbyGroups.DeclaredIndex(i)) {
			depth++
		}
		depthByTopic[*g.Forward] = max(depthByTopic[*g.Forward], depth)
	}
	return deepest
}

// groupsToSimulateTogether returns the sets of consumer groups that are simulated together, in
// simulation order. Groups that share a node pool compete for capacity, so they form one set. These
// sets come last, and package flow estimates the records that they forward in advance.
// Their standby groups follow them.
func (p *Scenario) groupsToSimulateTogether() (all [][]int) {
	var pools, standbys [][]int
	for _, g := range p.groupSimulationOrder {
		if !p.Spec.SharesNodePool(p.StandbyGroups.DeclaredIndex(g)) {
			all = append(all, []int{g})
			continue
		}
		if p.StandbyGroups.WithIndex(g) != nil {
			standbys = append(standbys, []int{g})
			continue
		}
		pool := p.Spec.Groups[g].Nodes.Pool
		for len(pools) <= pool {
			pools = append(pools, nil)
		}
		pools[pool] = append(pools[pool], g)
	}
	return slices.Concat(all, pools, standbys)
}

// ForwardsKeys reports whether any record that a group forwards has a key.
func (run *Run) ForwardsKeys(group int) bool {
	return slices.ContainsFunc(run.Streams, func(s recordstream.Stream) bool {
		return s.ForwardingGroupIndex == group && s.PartitionFractions() != nil
	})
}
