package incidents

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// flushesUnderLoad reports whether an outcome has flushes that all begin before the load ends. After
// that, a group without lag is finished and would miss them.
func (st *Stage) flushesUnderLoad(at sim.Time, o *impact.Outcome) bool {
	loadEnd, _ := st.LoadAndRunEnd()
	return len(o.Backlog.FlushStarts) > 0 &&
		at.Add(o.ProduceStall.To).Add(o.Backlog.FlushPeriod().To+2*synRetransmitInterval) < loadEnd
}

// drawFlushSchedule returns how the given record streams send their records to a partition after an outcome's
// longest stall.
func (st *Stage) drawFlushSchedule(
	partition int32,
	at sim.Time,
	o *impact.Outcome,
	streams []int,
) effects.FlushSchedule {
	end := at.Add(o.ProduceStall.To)
	if !st.flushesUnderLoad(at, o) {
		return effects.FlushSchedule{StallEnd: end, Delays: []time.Duration{0}}
	}
	first := min(0, o.Backlog.FlushPeriod().From) // The outcome's stall is that of the partition that resumes last.
	f := effects.FlushSchedule{StallEnd: end.Add(first)}
	for _, s := range o.Backlog.FlushStarts {
		f.Delays = append(f.Delays, s.From-first+timespan.Scale(s.To-s.From, st.flushRandom.Float64()))
	}
	slices.Sort(f.Delays)
	leader := st.Cluster.LeaderAt(partition, at)
	stall := timespan.Span{From: at.Add(o.ProduceStall.From), To: f.StallEnd}
	f.ShiftForLeader(leader)
	f.LongestWait = stall.To.Sub(stall.From) + f.Delays[len(f.Delays)-1]
	healsInStall := func(p *faults.NetworkPartition) bool {
		return p.AnyClientSides() != 0 && stall.From < p.To && p.To <= end
	}
	if i := slices.IndexFunc(st.Faults.NetworkPartitions(), healsInStall); i >= 0 {
		st.delayReconnects(&f, leader, stall, st.Faults.NetworkPartitions()[i].To, streams)
	}
	f.SecondsPerRecord = st.flushSecondsPerRecord(o, streams)
	return f
}

// flushSecondsPerRecord returns the duration of the given streams' flush, per record of a partition's backlog.
func (st *Stage) flushSecondsPerRecord(o *impact.Outcome, streams []int) float64 {
	recordsPerInterval := 0.0
	for _, i := range streams {
		p := &st.Spec.Producers[st.Streams[i].ProducerIndex]
		recordsPerInterval += float64(float64(p.Instances) * setup.RecordsPerFullBatch(p))
	}
	return o.Backlog.BatchInterval.Seconds() / max(1, recordsPerInterval)
}

// releasesGradually reports whether a topic's groups receive the backlog of an outcome's longest stall by its
// FlushSchedule. Otherwise they receive the backlog when the last instance has flushed.
func (st *Stage) releasesGradually(topic int, at sim.Time, o *impact.Outcome) bool {
	return st.flushesUnderLoad(at, o) &&
		!slices.ContainsFunc(st.StreamIndexesByTopic[topic], func(i int) bool {
			s := &st.Streams[i]
			if g := s.ForwardingGroupIndex; g != setup.NoIndex && !st.Spec.IsMirror(&st.Spec.Groups[g]) {
				return true // The incident can also stall the group's input.
			}
			return s.Config.Transactional || st.Spec.Producers[s.ProducerIndex].Arrivals == scenario.SendAfterAck
		})
}

// StallEndTolerance is how far apart the ends of one stall can be in the partitions of a sample.
const StallEndTolerance = 4 * setup.ShortestGroupStep

// synRetransmitInterval is the shortest time between two attempts to open a connection (SYNTimeout in
// models/host/tcp). Each connection has its own phase.
const synRetransmitInterval = time.Second

// delayReconnects adapts the schedule of a stall that ends when a retransmission gets through a network partition
// that has healed. The timers of a connection start with its first request in the stall. The sample's producers
// send that request at once, but a slow producer sends it after an exponential wait. The intervals between
// retransmissions double (RFC 6298), so a connection that starts late enough gets through one attempt earlier.
func (st *Stage) delayReconnects(
	f *effects.FlushSchedule, leader kafka.BrokerID, stall timespan.Span, healsAt sim.Time, streams []int,
) {
	if len(streams) == 0 {
		return
	}
	s := &st.Streams[streams[0]]
	// The producer is opening a new connection.
	if healsAt.Sub(stall.From) > s.Config.RequestTimeout+synRetransmitInterval {
		for i := range f.Delays {
			f.Delays[i] += timespan.Scale(synRetransmitInterval, effects.PhaseOfLeader(leader))
		}
		return
	}
	loadEnd, _ := st.LoadAndRunEnd()
	limit := min(healsAt.Sub(stall.From)-stall.To.Sub(stall.From)/2,
		loadEnd.Sub(stall.From)-f.LongestWait-synRetransmitInterval)
	gap := st.meanRequestGap(leader, stall.From, streams)
	random := rng.New(st.Seed, fmt.Sprintf("producer/%d/broker/%d", s.ProducerIndex, leader), "first requests")
	for i := 0; i < len(f.Delays) && limit > 0; i++ {
		f.Delays[i] += random.ExpDuration(gap) % limit
	}
	slices.Sort(f.Delays)
}

// meanRequestGap returns how long a producer instance of the given streams needs on average until it sends a record
// to a leader.
func (st *Stage) meanRequestGap(leader kafka.BrokerID, at sim.Time, streams []int) time.Duration {
	requestRate := 0.0
	instances := 0.0
	for _, i := range streams {
		s := &st.Streams[i]
		p := &st.Spec.Producers[s.ProducerIndex]
		share := 0.0
		for n := range st.Spec.Topics[s.TopicIndex].Partitions {
			if st.Cluster.LeaderAt(int32(st.Cluster.FirstPartition(s.TopicIndex)+n), at) == leader {
				share += s.RecordFractionOfPartition(n)
			}
		}
		requestRate += float64(share * s.RateAt(at))
		instances += float64(max(1, p.Instances))
	}
	return timespan.Scale(time.Second, min(instances/max(requestRate, backlog.Epsilon), time.Hour.Seconds()))
}
