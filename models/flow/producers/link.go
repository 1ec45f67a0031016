package producers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// addLinkLimits limits each record stream that its producer sends across a link to the
// throughput of its connections. Each instance has one connection to each leader, which its topics
// share.
func (st *Stage) addLinkLimits() {
	for i := range st.Streams {
		s := &st.Streams[i]
		p := &st.Spec.Producers[s.ProducerIndex]
		cluster := st.Spec.Topics[s.TopicIndex].Cluster
		if s.ForwardingGroupIndex != setup.NoIndex || st.Spec.RoundTripTime(p.Location, cluster) == 0 {
			continue
		}
		offset := 0.0
		window := min(p.Location.Buffers.Send, st.Spec.Clusters[cluster].SocketBuffers.Receive)
		for _, l := range st.sharesByLeader(s) {
			bytes, _ := st.Spec.ProducerConnectionThroughput(p, p.Location, cluster, l.partitions*len(p.TopicIndexes()))
			cause := breakdown.CauseOf(st.LinkLimitEvent(p.Location, cluster, bytes, window))
			for _, x := range st.periodsAtLocation(p) {
				st.Effects.AddWriteLimit(sendqueue.Limit{
					Span: x, StreamIndex: i, RecordFraction: l.recordFraction, FractionOffset: offset, Cause: cause,
					MaxRecordsPerSecond: s.FractionOfProducerRate * float64(p.Instances) * bytes /
						float64(s.MeanRecordBytes),
				})
			}
			offset += l.recordFraction
		}
	}
}

// WriteDelaysOf divides the records of a stream by the round-trip time to their topic.
func (st *Stage) WriteDelaysOf(s *recordstream.Stream) []LinkDelay {
	total := s.RecordsBetween(0, s.RateCurve().End())
	remote := 0.0
	for _, x := range st.periodsAtLocation(&st.Spec.Producers[s.ProducerIndex]) {
		remote += s.RecordsBetween(min(x.From, s.RateCurve().End()), min(x.To, s.RateCurve().End()))
	}
	return []LinkDelay{{st.writeRoundTripTime(s), remote}, {0, max(0, total-remote)}}
}

// A leaderShare is the part of a record stream that one broker receives.
type leaderShare struct {
	partitions     int
	recordFraction float64
}

// sharesByLeader divides a record stream among the preferred leaders of its partitions.
func (st *Stage) sharesByLeader(s *recordstream.Stream) []leaderShare {
	shares := make([]leaderShare, st.Cluster.BrokerCount())
	for n := range s.PartitionCount() {
		l := &shares[st.Cluster.ReplicasOf(s.TopicIndex, n)[0]-1]
		l.partitions++
		l.recordFraction += s.RecordFractionOfPartition(n)
	}
	return slices.DeleteFunc(shares, func(l leaderShare) bool { return l.partitions == 0 })
}

// A LinkDelay is the time that links add to a number of records.
type LinkDelay struct {
	Delay   time.Duration
	Records float64
}

// addStallLatency adds the latencies of a stall's records, which are spread evenly between two bounds.
// regions.late and regions.delay read the latency of a producer with a location, so it gets a finer
// distribution, and one without the records that it drops.
func (p *Producer) addStallLatency(
	x *WriteStall,
	shortest, longest time.Duration,
	records, expired, unmeasured float64,
) {
	add := backlog.AddUniformDistribution
	if p.Spec.Location != nil {
		expired += p.droppedDuring(x)
		add = addFineUniformDistribution
	}
	add(&p.latency, shortest, longest, records-max(expired, unmeasured))
	p.waits.addStalled(x, shortest, longest, records-max(expired, unmeasured))
}

// addFineUniformDistribution is like AddUniformDistribution, whose 8 points put the maximum 6 % of the
// range too low. With 32 times as many, the error is below the resolution of the sketch.
func addFineUniformDistribution(s *stats.Sketch, from, to time.Duration, records float64) {
	const parts = 32
	for i := 0.0; i < parts && records > 0; i++ {
		n := math.Round(records*(i+1)/parts) - math.Round(records*i/parts)
		backlog.AddUniformDistribution(s, from+timespan.Scale(to-from, i/parts),
			from+timespan.Scale(to-from, (i+1)/parts), n)
	}
}

// periodsAtLocation returns the parts of the run in which instances in another region have not taken
// over a producer's traffic.
func (st *Stage) periodsAtLocation(p *scenario.Producer) []timespan.Span {
	var away []timespan.Span
	for i := range st.Spec.Faults {
		f := &st.Spec.Faults[i]
		x := timespan.Span{From: sim.Time(zones.TakeoverTime(st.Spec, f, p)), To: sim.Time(f.At).Add(f.Duration)}
		if x.From < x.To {
			away = append(away, x)
		}
	}
	_, last := st.LoadAndRunEnd()
	return timespan.Subtract([]timespan.Span{{From: 0, To: last + 1}}, timespan.Union(away))
}

// writeRoundTripTime returns the round-trip time between a record stream's producer and its topic.
// It is 0 for a forwarded stream, whose delay counts for the forwarding group.
func (st *Stage) writeRoundTripTime(s *recordstream.Stream) time.Duration {
	if s.ForwardingGroupIndex != setup.NoIndex {
		return 0
	}
	return st.Spec.RoundTripTime(st.Spec.Producers[s.ProducerIndex].Location, st.Spec.Topics[s.TopicIndex].Cluster)
}

// linkSecondsPerAck returns the round-trip time between a producer and its primary cluster.
func linkSecondsPerAck(spec *scenario.Spec, p *scenario.Producer) float64 {
	return spec.RoundTripTime(p.Location, spec.Topics[p.Topic].Cluster).Seconds()
}
