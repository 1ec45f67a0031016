package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A backlogStall is a period in which consumers read from the disks of a cluster, so that each broker's
// appends stall once per scenario.WriteStallPeriod.
type backlogStall struct {
	timespan.Span
	length time.Duration
}

// backlogStalls returns a cluster's periods with stalls after the warm-up, without overlaps. The
// fastest reader determines the stall, because groups with a similar lag share their reads.
func (sm *simulation) backlogStalls(cluster int) (stalls []backlogStall) {
	var reads []extraBrokerLoad
	var boundaries []sim.Time
	for _, g := range sm.groups {
		for _, l := range g.coldReads.diskReadLoads {
			if warm := sim.Time(sm.spec.Warmup); g.spec.Cluster == cluster {
				reads, boundaries = append(reads, l), append(boundaries, max(warm, l.From), max(warm, l.To))
			}
		}
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	for i := 1; i < len(boundaries); i++ {
		x := backlogStall{Span: timespan.Span{From: boundaries[i-1], To: boundaries[i]}}
		for k := range reads {
			if reads[k].From < x.To && x.From < reads[k].To {
				x.length = max(x.length, host.BacklogStall(sm.spec.Clusters[cluster].Brokers[0].Hardware, reads[k].uniformTraffic.diskRead))
			}
		}
		if x.length > 0 {
			stalls = append(stalls, x)
		}
	}
	return stalls
}

// addBacklogStalls adds the stalls that backlog reads cause to the latencies of all clients.
func (sm *simulation) addBacklogStalls() {
	for c := range sm.spec.Clusters {
		if stalls := sm.backlogStalls(c); len(stalls) > 0 {
			sm.stallProducers(c, stalls)
			sm.stallConsumers(c, stalls)
		}
	}
}

func (sm *simulation) stallProducers(cluster int, stalls []backlogStall) {
	for i := range sm.producers {
		w, p := &sm.producers[i], &sm.spec.Producers[i]
		topic, brokers := &sm.spec.Topics[p.Topic], 1
		if topic.Cluster != cluster || p.Config.Acks == scenario.AcksNone {
			continue
		}
		if p.Config.Acks == scenario.AcksAll {
			brokers = topic.ReplicationFactor
		}
		w.latency = sm.withStalls(&w.latency, stalls, brokers, w.offeredRecords)
		for _, x := range stalls {
			if x.From < w.rateCurve.End() {
				sm.raiseProduceStalls(p, x.length)
			}
		}
	}
}

func (sm *simulation) stallConsumers(cluster int, stalls []backlogStall) {
	for _, g := range sm.groups {
		if g.spec.Cluster != cluster || len(g.coldReads.diskReadLoads) > 0 { // The readers' own lag dwarfs the stalls.
			continue
		}
		latencies := slices.Clone(g.metrics.deliveryLatencyByTopic) // Several groups may share the slice.
		for k, t := range g.spec.Topics {
			latencies[k] = sm.withStalls(&latencies[k], stalls, sm.spec.Topics[t].ReplicationFactor, func(from, to sim.Time) (records float64) {
				for _, i := range sm.streamIndexesByTopic[t] {
					records += sm.streams[i].RecordsBetween(from, to)
				}
				return records
			})
		}
		g.metrics.deliveryLatencyByTopic = latencies
	}
}

// withStalls returns a latency distribution in which the records that meet a stall on any of the given
// number of brokers also wait for the rest of that stall.
func (sm *simulation) withStalls(latency *stats.Sketch, stalls []backlogStall, brokers int, recordsBetween func(from, to sim.Time) float64) (sum stats.Sketch) {
	const waits = 16 // number of equally likely waiting times per stall
	end, _ := sm.loadAndRunEnd()
	unaffected := float64(latency.Count())
	weight := unaffected / max(1, recordsBetween(sim.Time(sm.spec.Warmup), end))
	for _, x := range stalls {
		probability := 1 - math.Pow(1-x.length.Seconds()/scenario.WriteStallPeriod.Seconds(), float64(brokers))
		affected := min(unaffected, weight*probability*recordsBetween(min(x.From, end), min(x.To, end)))
		var delayed stats.Sketch
		for i := range waits {
			mergeWithOffset(&delayed, latency, (float64(i)+0.5)/waits*float64(x.length))
		}
		sum.MergeScaled(&delayed, 1, affected)
		unaffected -= affected
	}
	sum.MergeScaled(latency, 1, unaffected)
	return sum
}
