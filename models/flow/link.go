package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// limitRemoteProducers limits each record stream that its producer sends across a link to the
// throughput of its connections. Each instance has one connection to each leader, which its topics
// share.
func (sm *simulation) limitRemoteProducers() {
	for i := range sm.streams {
		s := &sm.streams[i]
		p, cluster := &sm.spec.Producers[s.ProducerIndex], sm.spec.Topics[s.TopicIndex].Cluster
		if s.ForwardingGroupIndex != noIndex || sm.spec.RoundTripTime(p.Location, cluster) == 0 {
			continue
		}
		offset := 0.0
		for _, l := range sm.sharesByLeader(s) {
			bytes, _ := sm.spec.ProducerConnectionThroughput(p, p.Location, cluster, l.partitions*len(p.TopicIndexes()))
			for _, x := range sm.periodsAtLocation(p) {
				sm.writeLimits = append(sm.writeLimits, sendqueue.Limit{
					Span: x, StreamIndex: i, RecordFraction: l.recordFraction, FractionOffset: offset,
					MaxRecordsPerSecond: s.FractionOfProducerRate * float64(p.Instances) * bytes / float64(s.MeanRecordBytes),
				})
			}
			offset += l.recordFraction
		}
	}
}

// periodsAtLocation returns the parts of the run in which instances in another region have not taken
// over a producer's traffic.
func (sm *simulation) periodsAtLocation(p *scenario.Producer) []timespan.Span {
	var away []timespan.Span
	for i := range sm.spec.Faults {
		f := &sm.spec.Faults[i]
		if x := (timespan.Span{From: sim.Time(zones.TakeoverTime(sm.spec, f, p)), To: sim.Time(f.At).Add(f.Duration)}); x.From < x.To {
			away = append(away, x)
		}
	}
	_, last := sm.loadAndRunEnd()
	return timespan.Subtract([]timespan.Span{{From: 0, To: last + 1}}, timespan.Union(away))
}

// writeDelaysOf divides the records of a stream by the round-trip time to their topic.
func (sm *simulation) writeDelaysOf(s *recordstream.Stream) []linkDelay {
	total, remote := s.RecordsBetween(0, s.RateCurve().End()), 0.0
	for _, x := range sm.periodsAtLocation(&sm.spec.Producers[s.ProducerIndex]) {
		remote += s.RecordsBetween(min(x.From, s.RateCurve().End()), min(x.To, s.RateCurve().End()))
	}
	return []linkDelay{{sm.writeRoundTripTime(s), remote}, {0, max(0, total-remote)}}
}

// A leaderShare is the part of a record stream that one broker receives.
type leaderShare struct {
	partitions     int
	recordFraction float64
}

// sharesByLeader divides a record stream among the preferred leaders of its partitions.
func (sm *simulation) sharesByLeader(s *recordstream.Stream) []leaderShare {
	shares := make([]leaderShare, sm.cluster.BrokerCount())
	for n := range s.PartitionCount() {
		l := &shares[sm.cluster.ReplicasOf(s.TopicIndex, n)[0]-1]
		l.partitions, l.recordFraction = l.partitions+1, l.recordFraction+s.RecordFractionOfPartition(n)
	}
	return slices.DeleteFunc(shares, func(l leaderShare) bool { return l.partitions == 0 })
}

// linkLimitsOf returns the limit that links put on the rate at which a group reads and forwards
// records, or nil if it uses no link.
func (sm *simulation) linkLimitsOf(group int, g *consumerGroup) groupRateLimits {
	spec := g.spec
	if !sm.spec.CrossesLink(spec) || len(g.streams) == 0 {
		return nil
	}
	var records, readBytes, rawBytes float64
	for k := range g.streams {
		s := &g.streams[k]
		n := s.recordsBetween(0, s.RateCurve().End()) + backlog.Epsilon
		records, readBytes, rawBytes = records+n, readBytes+float64(n*float64(s.MeanRecordBytes)),
			rawBytes+float64(n*float64(sm.spec.Producers[s.ProducerIndex].RecordSize.Mean))
	}
	members, rate := spec.ActiveMembers(spec.MaxMembers(), sm.groupPartitionCount(group)), math.Inf(1)
	if sm.spec.RoundTripTime(spec.Location, spec.Cluster) > 0 {
		bytes, _ := sm.spec.FetchThroughputAcrossLink(spec)
		rate = bytes * records / readBytes
	}
	if spec.Forward != nil {
		if to := &sm.spec.Topics[*spec.Forward]; sm.spec.RoundTripTime(spec.Location, to.Cluster) > 0 {
			bytes, leaders, _ := sm.spec.ProducerThroughputPerLeader(spec.Writer, spec.Location, to)
			rate = min(rate, float64(members*leaders)*bytes*records/(rawBytes*spec.Writer.Config.CompressionRatio))
		}
	}
	var limits groupRateLimits
	from := sim.Time(0)
	for _, x := range g.periodsWithoutFetches {
		limits, from = append(limits, groupRateLimit{
			timespan.Span{From: from, To: x.From}, max(minGroupRate, rate),
		}, groupRateLimit{x, cutOffRate(spec)}), x.To
		for _, at := range []sim.Time{x.From, x.To} {
			if at < sim.Time(sm.spec.Duration) {
				g.scheduleAction(at, func() {}) // End a step here, because the lowest limit applies to a whole step.
			}
		}
	}
	return append(limits, groupRateLimit{timespan.Span{From: from, To: sim.Never}, max(minGroupRate, rate)})
}

// canConsumersBeCutOff reports whether a topic is consumed by a group that uses a link, or by one that
// permanently loses its cluster.
func (sm *simulation) canConsumersBeCutOff(topic int) bool {
	for g := range sm.groupsConsuming(topic, 0) {
		if sm.spec.CrossesLink(&sm.spec.Groups[g]) || len(sm.periodsWithoutFetches(g)) > 0 {
			return true
		}
	}
	return false
}

// cutOffRate is the limit of a group that cannot fetch, so that it saves up no throughput. It is not 0,
// because the time per record must be finite.
func cutOffRate(g *scenario.Group) float64 { return minGroupRate * float64(g.MaxMembers()) }

// isCutOffFromSource reports whether the group cannot fetch now.
func (g *consumerGroup) isCutOffFromSource() bool {
	return slices.ContainsFunc(g.periodsWithoutFetches, func(x timespan.Span) bool { return x.Contains(g.now) })
}

// canPoll reports whether a member can get records. While its group cannot fetch, it still processes
// its fetch buffer, unless the group uses a link: the link's rate limit applies at the poll, so the
// buffered records have yet to cross it.
func (g *consumerGroup) canPoll(m *consumer) bool {
	return !g.isCutOffFromSource() || g.quota.linkLimits == nil && m.fetchBuffer.Count() > backlog.Epsilon
}

// linkCreditRecords returns how much unused throughput a group keeps from one step to the next: one
// poll per lagging member if it uses a link. Otherwise steps without a new poll would leave the link idle.
func (g *consumerGroup) linkCreditRecords() float64 {
	if g.quota.linkLimits == nil || g.isCutOffFromSource() {
		return 0
	}
	return g.maxPollRecords() * float64(len(g.laggingMembers))
}

// periodsWithoutFetches returns the periods in which a group's backlog waits for the cluster that it
// reads. For a group that uses a link, these are all outages of that cluster. A group without a link
// stops only if the cluster never returns.
func (sm *simulation) periodsWithoutFetches(group int) []timespan.Span {
	switch g := &sm.spec.Groups[group]; {
	case sm.spec.CrossesLink(g):
		return sm.periodsWithoutSource(group)
	case sm.spec.IsMirror(g):
		return slices.DeleteFunc(sm.periodsWithoutSource(group), func(x timespan.Span) bool { return x.To != sim.Never })
	}
	if at := sm.permanentOutageStart(sm.spec.Groups[group].Cluster); at != sim.Never {
		return []timespan.Span{{From: at, To: sim.Never}}
	}
	return nil
}

// permanentOutageStart returns when the last broker of a cluster goes down permanently, or Never.
func (sm *simulation) permanentOutageStart(cluster int) (start sim.Time) {
	for _, broker := range sm.cluster.BrokersOf(cluster) {
		downAt := sim.Never
		for i := range sm.brokerFaults {
			if b := &sm.brokerFaults[i]; b.partition == nil && b.downtime == scenario.Forever && slices.Contains(b.brokers, broker) {
				downAt = min(downAt, b.at)
			}
		}
		start = max(start, downAt)
	}
	return start
}

// periodsWithoutSource returns the periods in which a group reaches no broker of the cluster that it
// reads, so that it cannot fetch its backlog either.
func (sm *simulation) periodsWithoutSource(group int) (periods []timespan.Span) {
	cluster := sm.spec.Groups[group].Cluster
	brokers := sm.cluster.BrokersOf(cluster)
	for i := range sm.brokerFaults {
		if b := &sm.brokerFaults[i]; b.partition == nil && slices.Equal(b.brokers, brokers) {
			periods = append(periods, timespan.Span{From: b.at, To: b.at.Add(b.downtime)})
		}
	}
	for _, p := range sm.networkPartitions {
		sides, _ := p.sidesOfStream(&recordstream.Stream{ForwardingGroupIndex: group})
		if p.clusterIndex == cluster && !slices.ContainsFunc(brokers, func(b kafka.BrokerID) bool { return !sides.isCutOffFrom(p.brokerSides[b]) }) {
			periods = append(periods, p.Span)
		}
	}
	return timespan.Union(periods)
}

// A linkDelay is the time that links add to a number of records.
type linkDelay struct {
	delay   time.Duration
	records float64
}

// addLinkDelays returns a latency distribution in which each delay applies to its share of the
// records.
func addLinkDelays(latency *stats.Sketch, delays []linkDelay) stats.Sketch {
	total := 0.0
	for _, d := range delays {
		total += d.records
	}
	if total == 0 || !slices.ContainsFunc(delays, func(d linkDelay) bool { return d.delay > 0 }) {
		return *latency
	}
	var sum stats.Sketch
	for _, d := range delays {
		if d.records == 0 {
			continue
		}
		var delayed stats.Sketch
		mergeWithOffset(&delayed, latency, float64(d.delay))
		sum.MergeScaled(&delayed, 1, float64(latency.Count())*d.records/total)
	}
	return sum
}

// writeRoundTripTime returns the round-trip time between a record stream's producer and its topic.
// It is 0 for a forwarded stream, whose delay counts for the forwarding group.
func (sm *simulation) writeRoundTripTime(s *recordstream.Stream) time.Duration {
	if s.ForwardingGroupIndex != noIndex {
		return 0
	}
	return sm.spec.RoundTripTime(sm.spec.Producers[s.ProducerIndex].Location, sm.spec.Topics[s.TopicIndex].Cluster)
}

// groupLinkDelay returns the mean time that links add until a group has read and forwarded a record.
// Under load, a record waits half a round trip for the next fetch, and the response takes the other half.
func (sm *simulation) groupLinkDelay(g *scenario.Group) time.Duration {
	delay := sm.spec.RoundTripTime(g.Location, g.Cluster)
	if g.Forward != nil {
		delay += sm.spec.RoundTripTime(g.Location, sm.spec.Topics[*g.Forward].Cluster) / 2
	}
	return delay
}

// addLinkLatency adds the time on links to the produce and delivery latencies.
func (sm *simulation) addLinkLatency() {
	if len(sm.spec.Links) == 0 {
		return
	}
	byProducer := make([][]linkDelay, len(sm.producers))
	for i := range sm.streams {
		if s := &sm.streams[i]; s.ForwardingGroupIndex == noIndex && s.Config.Acks != scenario.AcksNone {
			byProducer[s.ProducerIndex] = append(byProducer[s.ProducerIndex], sm.writeDelaysOf(s)...)
		}
	}
	for i := range sm.producers {
		sm.producers[i].latency = addLinkDelays(&sm.producers[i].latency, byProducer[i])
	}
	for _, g := range sm.groups {
		byTopic := make([][]linkDelay, len(g.spec.Topics))
		for k := range g.streams {
			s := &g.streams[k]
			for _, d := range sm.writeDelaysOf(s.Stream) {
				byTopic[s.groupTopicIndex] = append(byTopic[s.groupTopicIndex], linkDelay{d.delay/2 + sm.groupLinkDelay(g.spec), d.records})
			}
		}
		latencies := slices.Clone(g.metrics.deliveryLatencyByTopic) // Several groups may share the slice.
		for t := range latencies {
			latencies[t] = addLinkDelays(&latencies[t], byTopic[t])
		}
		g.metrics.deliveryLatencyByTopic = latencies
	}
}

// crossRegionDelay returns the distribution of the time until records have crossed a link.
func (sm *simulation) crossRegionDelay() *stats.Sketch {
	delay := new(stats.Sketch)
	for i := range sm.producers {
		if sm.spec.PublishesRemotely(&sm.spec.Producers[i]) {
			delay.Merge(&sm.producers[i].latency)
		}
	}
	for i, g := range sm.groups {
		if !sm.spec.CrossesLink(g.spec) {
			continue
		}
		var read stats.Sketch
		for t := range g.metrics.deliveryLatencyByTopic {
			read.Merge(&g.metrics.deliveryLatencyByTopic[t])
		}
		buffered := sm.forwardingBufferDelay(i)
		delay.MergeScaled(&read, 1, float64(read.Count())-float64(buffered.Count()))
		delay.Merge(buffered)
	}
	return delay
}

// forwardingBufferDelay returns how long records wait in a forwarding group's producers while their
// destination accepts no writes. The group has read these records on time.
func (sm *simulation) forwardingBufferDelay(group int) *stats.Sketch {
	delay := new(stats.Sketch)
	if len(sm.forwardingStallsByGroup[group]) == 0 {
		return delay
	}
	w := sm.forwardingProducer(group)
	loadEnd, last := sm.loadAndRunEnd()
	for _, stalls := range w.overlappingStalls() {
		full := w.fullBuffers(stalls, loadEnd)
		for _, x := range stalls {
			until := min(x.stallsNewRecordsUntil, loadEnd)
			if len(full) > 0 {
				until = min(until, full[0].From)
			}
			if end := min(x.To, last); until > x.From {
				addFineUniformDistribution(delay, end.Sub(until), end.Sub(x.From), x.recordFraction*w.offeredRecords(x.From, until))
			}
		}
	}
	return delay
}

// addStallLatency adds the latencies of a stall's records, which are spread evenly between two bounds.
// regions.late and regions.delay read the latency of a producer with a location, so it gets a finer
// distribution, and one without the records that it drops.
func (ps *producerState) addStallLatency(x *writeStall, shortest, longest time.Duration, records, expired, unmeasured float64) {
	if ps.spec.Location == nil {
		backlog.AddUniformDistribution(&ps.latency, shortest, longest, records-max(expired, unmeasured))
		return
	}
	addFineUniformDistribution(&ps.latency, shortest, longest, records-max(expired+ps.droppedDuring(x), unmeasured))
}

// addFineUniformDistribution is like AddUniformDistribution, whose 8 points put the maximum 6 % of the
// range too low. With 32 times as many, the error is below the resolution of the sketch.
func addFineUniformDistribution(s *stats.Sketch, from, to time.Duration, records float64) {
	const parts = 32
	for i := 0.0; i < parts && records > 0; i++ {
		n := math.Round(records*(i+1)/parts) - math.Round(records*i/parts)
		backlog.AddUniformDistribution(s, from+timespan.Scale(to-from, i/parts), from+timespan.Scale(to-from, (i+1)/parts), n)
	}
}

// linkSecondsPerAck returns the round-trip time between a producer and its primary cluster.
func (p *precomputedScenario) linkSecondsPerAck(producer *scenario.Producer) float64 {
	return p.spec.RoundTripTime(producer.Location, p.spec.Topics[producer.Topic].Cluster).Seconds()
}
