package consumers

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A partitionMerger finds the records that a forwarding group writes out of order. A keyed record
// keeps its partition number, modulo the number of output partitions, as in the batch model. If an
// input partition is held up, the others that share its output partition advance stream time there.
//
// The methods of a nil partitionMerger do nothing.
type partitionMerger struct {
	// highest event time that each output partition has by the end of the current step
	newestByOutput   []sim.Time
	overtakenByInput [][]overtakenSpan // in time order
	resolution       sim.Time          // delays that differ by less are not distinguished
}

// An overtakenSpan holds consecutive records of a partition that were forwarded behind newer ones.
type overtakenSpan struct {
	timespan.Span          // event times
	streamTime    sim.Time // of the output partition when the records reached it
}

// newPartitionMerger returns nil unless a group merges partitions on the way to a group with windows.
func newPartitionMerger(p *setup.Scenario, g *group) *partitionMerger {
	const maxSpans, finestResolution = 1 << 14, 100 * time.Millisecond
	if !classify.MergesPartitionsForWindows(p.Spec, g.spec) {
		return nil
	}
	return &partitionMerger{
		newestByOutput: make([]sim.Time, p.Spec.Topics[*g.spec.Forward].Partitions),
		resolution:     sim.Time(max(finestResolution, p.Spec.Duration/maxSpans)),
	}
}

func (pm *partitionMerger) newest(x *groupPartition) *sim.Time {
	return &pm.newestByOutput[x.partitionNumber%len(pm.newestByOutput)]
}

// beginStep lets the partitions that are forwarded without lag advance stream time until next.
func (pm *partitionMerger) beginStep(g *group, next sim.Time) {
	for p := 0; pm != nil && p < len(g.partitions); p++ {
		x := &g.partitions[p]
		if x.blockedSince == sim.Never && x.ownerIndex != noOwner && !g.members[x.ownerIndex].isLagging {
			*pm.newest(x) = next
		}
	}
}

// streamTime returns the stream time of an input partition's output at a time in the current step.
func (pm *partitionMerger) streamTime(g *group, partition int32, at sim.Time) sim.Time {
	if pm == nil || partition == backlog.AllPartitions {
		return 0
	}
	return min(at, *pm.newest(&g.partitions[partition]))
}

// forwardPoll writes the records of a lagging member's new poll to their output partitions.
func (pm *partitionMerger) forwardPoll(g *group, member int32) {
	if pm == nil {
		return
	}
	m := &g.members[member]
	for _, l := range m.currentPollRecords {
		switch {
		case l.Redelivered:
		case l.Partition != backlog.AllPartitions:
			pm.forward(g, l.Partition, timespan.Span{From: l.From, To: l.To}, m.pollStart)
		default:
			for _, p := range g.membership.OwnedPartitions(member) {
				if g.partitions[p].blockedSince == sim.Never && !m.hasBacklogOf(p) {
					pm.forward(g, p, timespan.Span{From: l.From, To: l.To}, m.pollStart)
				}
			}
		}
	}
}

// hasBacklogOf reports whether a member has a separate backlog of one partition. That partition's new
// records wait behind it, although the member's other partitions deliver theirs.
func (m *member) hasBacklogOf(p int32) bool {
	isOfPartition := func(l backlog.Range) bool { return l.Partition == p }
	return slices.ContainsFunc(m.currentPollRecords, isOfPartition) ||
		slices.ContainsFunc(m.fetchBuffer.Ranges(), isOfPartition) ||
		slices.ContainsFunc(m.brokerBacklog.Ranges(), isOfPartition)
}

// forward writes the records of an input partition with the given event times.
func (pm *partitionMerger) forward(g *group, p int32, events timespan.Span, at sim.Time) {
	streamTime := pm.streamTime(g, p, at)
	newest := pm.newest(&g.partitions[p])
	*newest = max(*newest, events.To)
	if streamTime-events.From < pm.resolution || events.To <= events.From {
		return
	}
	for int(p) >= len(pm.overtakenByInput) {
		pm.overtakenByInput = append(pm.overtakenByInput, nil)
	}
	spans := pm.overtakenByInput[p]
	if n := len(spans); n > 0 && spans[n-1].To == events.From && streamTime-spans[n-1].streamTime < pm.resolution {
		spans[n-1].To = events.To
		return
	}
	pm.overtakenByInput[p] = append(spans, overtakenSpan{events, streamTime})
}

// delays returns one disturbance for each series of overtaken records of a stream that g forwards.
func (pm *partitionMerger) delays(
	g *group,
	input *recordstream.Stream,
	loadEnd sim.Time,
) (all []aggregation.Disturbance) {
	for p := 0; pm != nil && p < len(pm.overtakenByInput); p++ {
		x := &g.partitions[p]
		if g.spec.Topics[x.topicIndex] != input.TopicIndex {
			continue
		}
		spans := pm.overtakenByInput[p]
		for len(spans) > 0 {
			n := 1
			for n < len(spans) && spans[n].From == spans[n-1].To {
				n++
			}
			series := spans[:n]
			share := 1 / float64(input.PartitionCount())
			all = append(all, aggregation.Disturbance{
				Kind: aggregation.Delay, From: series[0].From, To: series[n-1].To,
				FirstPosition: float64(x.partitionNumber) * share, SessionShare: share, RecordShare: 1,
				StreamTime: func(at sim.Time, _ *rng.Stream) sim.Time {
					return min(loadEnd-1,
						series[sort.Search(n-1, func(i int) bool { return series[i].To > at })].streamTime)
				},
			})
			spans = spans[n:]
		}
	}
	return all
}
