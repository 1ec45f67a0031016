package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A routePeriod is a period in which a producer's records for one topic go to a particular
// destination topic.
type routePeriod struct {
	timespan.Span
	destinationTopicIndex int
}

// routePeriodsOf returns where a producer's records for a topic go over time, taking cluster
// evacuations into account.
func routePeriodsOf(spec *scenario.Spec, producer, topic int) []routePeriod {
	boundaries := []sim.Time{0, sim.Time(spec.Duration)}
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.ClusterEvacuation {
			boundaries = append(boundaries, min(sim.Time(f.At), boundaries[1]), min(sim.Time(f.At).Add(f.Duration), boundaries[1]))
		}
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	var periods []routePeriod
	for i := 1; i < len(boundaries); i++ {
		to := destinationTopic(spec, &spec.Producers[producer], topic, boundaries[i-1])
		if n := len(periods); n > 0 && periods[n-1].destinationTopicIndex == to {
			periods[n-1].To = boundaries[i]
			continue
		}
		periods = append(periods, routePeriod{timespan.Span{From: boundaries[i-1], To: boundaries[i]}, to})
	}
	return periods
}

// destinationTopic returns the topic that receives a producer's records for topic at the given
// time. If the destination of an evacuation is itself evacuated, the records are redirected again.
func destinationTopic(spec *scenario.Spec, p *scenario.Producer, topic int, at sim.Time) int {
	for range spec.Clusters {
		next := -1
		for i := range spec.Faults {
			f := &spec.Faults[i]
			if f.Kind == scenario.ClusterEvacuation && f.Target.Cluster == spec.Topics[topic].Cluster && sim.Time(f.At) <= at && at < sim.Time(f.At).Add(f.Duration) {
				next = spec.EvacuationTopic(p, topic, f.To)
			}
		}
		if next < 0 {
			return topic
		}
		topic = next
	}
	return topic
}

// addProducerStreams adds a producer's record stream to one of its topics, and streams to any
// evacuation or standby topics that temporarily replace it.
func (p *precomputedScenario) addProducerStreams(producer, topic int, part float64) {
	config := &p.spec.Producers[producer]
	periods := routePeriodsOf(p.spec, producer, topic)
	others := make([]int, 0, len(periods))
	for _, l := range periods {
		others = append(others, l.destinationTopicIndex)
	}
	if config.Standby != nil {
		others = append(others, config.Standby.Topic)
	}
	primary := len(p.streams)
	for _, t := range append([]int{topic}, others...) {
		if slices.ContainsFunc(p.streams[primary:], func(s recordstream.Stream) bool { return s.TopicIndex == t }) {
			continue
		}
		s := p.newStream(producer, t, part, p.producers[producer].rateCurve)
		s.SourceStreamIndex, s.ProducerClientIndex = primary, p.clientIndexFor(producer, p.spec.Topics[t].Cluster)
		if s.IsRerouted = config.Standby != nil || len(periods) > 1 || t != topic; s.IsRerouted {
			for _, l := range periods {
				if l.destinationTopicIndex == t {
					s.ActivePeriods = append(s.ActivePeriods, l.Span)
				}
			}
		}
		p.streams = append(p.streams, s)
	}
}

// clientIndexFor returns the index in p.producers of the client with which a producer writes to a
// cluster, and adds the client if necessary. A producer has one client per cluster.
func (p *precomputedScenario) clientIndexFor(producer, cluster int) int {
	primaryCluster := p.spec.Topics[p.spec.Producers[producer].Topic].Cluster
	if cluster == primaryCluster {
		return producer
	}
	for i := len(p.spec.Producers); i < len(p.producers); i++ {
		if w := &p.producers[i]; w.producerIndex == producer && w.clusterIndex == cluster {
			return i
		}
	}
	p.producers = append(p.producers, producerState{spec: &p.spec.Producers[producer], producerIndex: producer, clusterIndex: cluster, rateCurve: p.producers[producer].rateCurve})
	return len(p.producers) - 1
}

// failOverToStandbys redirects producers to their standby topics while their primary clusters
// acknowledge nothing.
func (sm *simulation) failOverToStandbys() {
	loadEnd, _ := sm.loadAndRunEnd()
	for i := range sm.spec.Producers {
		standby := sm.spec.Producers[i].Standby
		if standby == nil {
			continue
		}
		standbyPeriods := sm.producers[i].standbyPeriods(standby, loadEnd)
		if len(standbyPeriods) == 0 {
			continue
		}
		for k := range sm.streams {
			if s := &sm.streams[k]; s.ProducerIndex == i && s.ForwardingGroupIndex == noIndex && s.SourceStreamIndex != k && s.TopicIndex == standby.Topic {
				primary := &sm.streams[s.SourceStreamIndex]
				moved := timespan.Intersect(primary.ActivePeriods, standbyPeriods)
				s.ActivePeriods, primary.ActivePeriods = timespan.Union(slices.Concat(s.ActivePeriods, moved)), timespan.Subtract(primary.ActivePeriods, moved)
			}
		}
	}
}

// A streamStall is a period in which a fraction of one producer's records for one topic is not
// acknowledged.
type streamStall struct {
	timespan.Span
	stallsNewRecordsUntil sim.Time // time until which newly produced records join the stall
	streamIndex           int
	recordFraction        float64
	kind                  stallKind
	keepsLeader           bool // whether the leader only waited for a follower, so that no producer has to look for it
	partitionNumber       int  // the stalled partition, or noIndex if the stall covers several
	requests              pendingRequests
}

// computeStalledRecordOutcomes computes whether stalled records are eventually acknowledged, dropped or expired.
func (sm *simulation) computeStalledRecordOutcomes() {
	sm.assignStallsToProducers()
	sm.recordReroutedStalls()
	loadEnd, last := sm.loadAndRunEnd()
	for i := range sm.producers {
		endedByCrashes := sm.producers[i].splitStallsAtCrashes()
		sm.producers[i].computeStalledRecordOutcomes(sim.Time(sm.spec.Warmup), loadEnd, last)
		sm.producers[i].countStalledCrashLosses(endedByCrashes)
		sm.producers[i].recordCounts.LostToFullBuffer = sm.droppedRecords(i)
		sm.producers[i].addBacklogEffects()
	}
	for i := range sm.streams {
		if s := &sm.streams[i]; s.ProducerClientIndex == noIndex {
			s.CopyActiveAndDropPeriods(&sm.streams[s.SourceStreamIndex])
		} else {
			s.DropPeriods = sm.producers[s.ProducerClientIndex].dropPeriods
		}
	}
	producerCount := len(sm.spec.Producers)
	for i := range sm.producers[producerCount:] {
		sm.producers[sm.producers[producerCount+i].producerIndex].merge(&sm.producers[producerCount+i])
	}
	sm.producers = sm.producers[:producerCount]
	sm.countOversizedRecords()
}

// assignStallsToProducers gives each write stall to the producer client whose records are stalled.
func (sm *simulation) assignStallsToProducers() {
	for i := range sm.producers {
		sm.producers[i].writeStalls = nil
	}
	for _, x := range sm.writeStalls {
		s := &sm.streams[x.streamIndex]
		w := &sm.producers[s.ProducerClientIndex]
		batches := sm.stalledBatchesOf(&x)
		if !s.IsRerouted {
			w.addStall(writeStall{x.Span, x.stallsNewRecordsUntil, s.FractionOfProducerRate * x.recordFraction, x.kind, sm.topicMixOf(s), batches})
			continue
		}
		// Stall only the records sent while the producer was routed to this topic.
		for _, y := range timespan.Intersect([]timespan.Span{{From: x.From, To: x.stallsNewRecordsUntil}}, s.ActivePeriods) {
			w.addStall(writeStall{timespan.Span{From: y.From, To: x.To}, y.To, s.FractionOfProducerRate * x.recordFraction, x.kind, sm.topicMixOf(s), batches})
		}
	}
}

// droppedRecords returns how many records a producer client drops because its buffer is full.
func (sm *simulation) droppedRecords(client int) int64 {
	w, sum := &sm.producers[client], int64(0)
	for _, h := range w.dropPeriods {
		n, moved := 0.0, false
		for i := range sm.streams {
			if s := &sm.streams[i]; s.ProducerClientIndex == client {
				n, moved = n+s.FractionOfProducerRate*s.OfferedRecords(h.From, h.To), moved || s.IsRerouted
			}
		}
		if !moved {
			n = w.offeredRecords(h.From, h.To)
		}
		sum += roundToInt(n)
	}
	return sum
}

// merge adds the results of other, which is the same producer's client for another cluster.
func (ps *producerState) merge(other *producerState) {
	ps.recordCounts.LostToFullBuffer += other.recordCounts.LostToFullBuffer
	ps.recordCounts.LostExpired += other.recordCounts.LostExpired
	ps.recordCounts.InFlightAtEnd += other.recordCounts.InFlightAtEnd
	ps.recordCounts.WrittenButReportedFailed += other.recordCounts.WrittenButReportedFailed
	for position, o := range other.outcomesByTopic {
		ps.outcomesOfTopic(position).AddScaled(o, 1)
	}
	if ps.crashEffects != nil {
		ps.crashEffects.stalledLosses = append(ps.crashEffects.stalledLosses, other.crashEffects.stalledLosses...)
	}
	if other.backlog != nil {
		merged := sendqueue.Outcome{OfferedRate: ps.rateCurve}
		if ps.backlog != nil {
			merged = *ps.backlog
		}
		merged.ThrottledTime += other.backlog.ThrottledTime
		ps.backlog = &merged
		if ps.spec.Arrivals != scenario.SendAfterAck { // It sends fewer records instead of leaving them unacknowledged.
			ps.limitedClients = append(ps.limitedClients, other)
		}
	}
	ps.latency.Merge(&other.latency)
	ps.delayedRecords += other.delayedRecords
	for _, x := range other.writeStalls {
		x.topics = x.topics.clone()
		ps.writeStalls = append(ps.writeStalls, x)
	}
	ps.dropPeriods = append(ps.dropPeriods, other.dropPeriods...)
}
