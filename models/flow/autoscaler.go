package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// autoscalerState connects an autoscaler to a group. The autoscaler observes the metrics that
// brokers and members would report, and its decisions start and stop members.
type autoscalerState struct {
	scaler            autoscale.Scaler
	record            autoscale.History
	view              autoscale.GroupState
	offsets           []autoscale.PartitionOffsets // by partition; nil if the autoscaler does not use offsets
	desiredPods       int                          // pods that are running or starting
	lastObservation   sim.Time                     // time of the previous observation
	arrivedRecords    []float64                    // by stream: total up to lastObservation
	rates             []float64                    // by stream: records/s at the current observation
	previousBacklog   float64                      // unprocessed records at lastObservation
	commitAges        []float64                    // by member: seconds since its last commit
	needsPerPartition bool                         // if false, the offsets may be summed in totalOffsets
	totalOffsets      [1]autoscale.PartitionOffsets
}

// newAutoscalerState returns the autoscaler of a group, or nil if the group has none.
func newAutoscalerState(config *scenario.Group, streams, partitions int, seed uint64) *autoscalerState {
	if config.Autoscaler == nil {
		return nil
	}
	s := &autoscalerState{
		scaler:         autoscale.NewForGroup(config.Name, config.Autoscaler, seed),
		desiredPods:    config.InitialPods(),
		arrivedRecords: make([]float64, streams), rates: make([]float64, streams), commitAges: make([]float64, config.MaxMembers()),
	}
	if autoscale.NeedsOffsets(config.Autoscaler) {
		s.offsets, s.needsPerPartition = make([]autoscale.PartitionOffsets, partitions), autoscale.NeedsPerPartitionOffsets(config.Autoscaler)
	}
	return s
}

// nextEvaluation returns the time of the autoscaler's next evaluation, or Never if s is nil.
func (s *autoscalerState) nextEvaluation() sim.Time {
	if s == nil {
		return sim.Never
	}
	return sim.Time(s.scaler.Next())
}

// evaluateAutoscaler runs the autoscaler once and starts or stops pods according to its decision.
func (g *consumerGroup) evaluateAutoscaler() {
	s := g.autoscaler
	g.updateAutoscalerView()
	d := s.scaler.Evaluate(&s.view)
	s.record.Add(time.Duration(g.now), s.desiredPods, d)
	for s.desiredPods < d.Members && s.desiredPods < g.spec.MaxPods() {
		g.schedulePod(s.desiredPods)
		s.desiredPods++
	}
	for s.desiredPods > d.Members && s.desiredPods > 0 {
		// Kubernetes removes pods that are not ready first, and then the youngest
		// (ActivePodsWithRanks in pkg/controller/controller_utils.go).
		s.desiredPods--
		g.cancelStart(s.desiredPods)
		g.releasePod(s.desiredPods)
		for i := range g.spec.ConsumersOf(s.desiredPods) {
			if g.membership.Members[i].Up {
				g.applyEvent(&memberEvent{at: g.now, member: int32(i), kind: memberLeaves})
			}
		}
	}
}

// updateAutoscalerView fills in the metrics that the autoscaler observes.
func (g *consumerGroup) updateAutoscalerView() {
	s := g.autoscaler
	v := &s.view
	arrived := 0.0
	for k := range g.streams {
		n := g.streams[k].records(s.lastObservation, g.now)
		s.arrivedRecords[k] += n
		arrived += n
	}
	backlog, _ := g.totalLag(g.now)
	seconds := g.now.Sub(s.lastObservation).Seconds()
	v.Members, v.ReadyMembers, v.LagTime = s.desiredPods, g.spec.PodsFor(g.metrics.running), g.lagAge()
	v.ProcessedPerSecond, v.Utilization = 0, 0
	if seconds > 0 && v.ReadyMembers > 0 {
		v.ProcessedPerSecond = max(0, arrived+s.previousBacklog-backlog) / seconds
		v.Utilization = min(1, v.ProcessedPerSecond/g.maxThroughput(&consumer{slowdown: 1})/float64(g.metrics.running))
	}
	s.lastObservation, s.previousBacklog = g.now, backlog
	switch {
	case s.offsets == nil:
	case s.needsPerPartition || len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0:
		g.observeOffsets()
	default:
		g.observeTotalOffsets()
	}
}

// observeOffsets computes the end offset and the committed offset of each partition. The lag is the
// partition's share of its owner's backlog plus the records processed since the owner's last
// commit.
func (g *consumerGroup) observeOffsets() {
	s := g.autoscaler
	for i := range g.members {
		s.commitAges[i] = g.now.Sub(g.members[i].lastCommit(g, g.now)).Seconds()
	}
	s.view.Partitions = s.offsets
	from := 0
	for topic := range g.spec.Topics {
		to := from
		for to < len(g.partitions) && g.partitions[to].topic == topic {
			to++
		}
		g.observeTopicOffsets(topic, from, to)
		from = to
	}
}

// observeTopicOffsets computes the offsets of one topic, whose partitions have the indexes from to
// to-1 in the group.
func (g *consumerGroup) observeTopicOffsets(topic, from, to int) {
	s := g.autoscaler
	end, rate, uneven := 0.0, 0.0, false // per partition, summed over the evenly distributed streams
	for k := range g.streams {
		x := &g.streams[k]
		s.rates[k] = x.rate(g.now)
		switch {
		case x.topic != topic:
		case x.partitionShares != nil:
			uneven = true
		default:
			end += s.arrivedRecords[k] * x.partitionShare(0)
			rate += s.rates[k] * x.partitionShare(0)
		}
	}
	for p := from; p < to; p++ {
		x, end, rate := &g.partitions[p], end, rate
		for k := 0; uneven && k < len(g.streams); k++ {
			if stream := &g.streams[k]; stream.topic == topic && stream.partitionShares != nil {
				end += stream.partitionShare(x.number) * s.arrivedRecords[k]
				rate += stream.partitionShare(x.number) * s.rates[k]
			}
		}
		behind, hasBacklog := g.partitionBacklog(int32(p), g.now)
		if !hasBacklog {
			behind = rate * s.commitAges[x.owner]
		}
		s.view.Partitions[p] = autoscale.PartitionOffsets{End: int64(end), Committed: int64(max(0, end-behind))}
	}
}
