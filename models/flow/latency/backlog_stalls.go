package latency

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A backlogStall is a period in which consumers read from the disks of a cluster, so that each broker's
// appends stall once per scenario.WriteStallPeriod.
type backlogStall struct {
	timespan.Span
	length  time.Duration
	readers []wait.User // the groups that read from disk, the fastest first
}

// backlogStalls returns a cluster's periods with stalls after the warm-up, without overlaps. The
// fastest reader determines the stall, because groups with a similar lag share their reads.
func (st *Stage) backlogStalls(cluster int) (stalls []backlogStall) {
	var reads []load.Extra
	var readers []string // the group of each read
	var boundaries []sim.Time
	for _, g := range st.Consumers.Outcomes() {
		for _, l := range g.DiskReads() {
			warm := sim.Time(st.Spec.Warmup)
			if g.Spec.Cluster == cluster {
				reads = append(reads, l)
				boundaries = append(boundaries, max(warm, l.From), max(warm, l.To))
				readers = append(readers, g.Spec.Name)
			}
		}
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	hardware := st.Spec.Clusters[cluster].Brokers[0].Hardware
	for i := 1; i < len(boundaries); i++ {
		x := backlogStall{From: boundaries[i-1], To: boundaries[i]}
		for k := range reads {
			if reads[k].From < x.To && x.From < reads[k].To {
				x.length = max(x.length, host.BacklogStall(hardware, reads[k].UniformTraffic.DiskRead))
				x.readers = append(x.readers, wait.User{
					Resource: wait.BrokerDisk,
					Kind:     wait.GroupTraffic,
					Name:     readers[k],
					Share:    reads[k].UniformTraffic.DiskRead,
				})
			}
		}
		if x.length > 0 {
			x.readers = wait.RankUsers(wait.BrokerDisk, x.readers)
			stalls = append(stalls, x)
		}
	}
	return stalls
}

// addBacklogStalls adds the stalls that backlog reads cause to the latencies of all clients.
func (st *Stage) addBacklogStalls() {
	for c := range st.Spec.Clusters {
		if stalls := st.backlogStalls(c); len(stalls) > 0 {
			st.stallProducers(c, stalls)
			st.stallConsumers(c, stalls)
		}
	}
}

func (st *Stage) stallProducers(cluster int, stalls []backlogStall) {
	for i := range st.produceLatencies {
		outcome := st.Producers.Outcome(i)
		p := &st.Spec.Producers[i]
		topic := &st.Spec.Topics[p.Topic]
		brokers := 1
		if topic.Cluster != cluster || p.Config.Acks == scenario.AcksNone {
			continue
		}
		if p.Config.Acks == scenario.AcksAll {
			brokers = topic.ReplicationFactor
		}
		st.produceLatencies[i] = st.withStalls(&st.produceLatencies[i], st.WaitsOfProducer(i), stalls, brokers,
			outcome.OfferedRecords)
		for _, x := range stalls {
			if x.From < outcome.OffersUntil() {
				st.raiseBacklogStall(p, x)
			}
		}
	}
}

// raiseBacklogStall records a stall in each topic of a producer.
func (st *Stage) raiseBacklogStall(p *scenario.Producer, x backlogStall) {
	o := wait.Observation{Parts: wait.Parts{{State: wait.DiskBusy.On(wait.Producer), Seconds: x.length.Seconds()}}}
	o.Origin.Users = x.readers
	for _, t := range p.TopicIndexes() {
		st.Effects.RaiseRecurringStall(t, x.length, o, x.Span)
	}
}

func (st *Stage) stallConsumers(cluster int, stalls []backlogStall) {
	for i := range st.groups {
		g := &st.groups[i]
		// The readers' own lag dwarfs the stalls.
		if g.outcome.Spec.Cluster != cluster || len(g.outcome.DiskReads()) > 0 {
			continue
		}
		latencies := make([]stats.Sketch, len(g.DeliveryLatencyByTopic)) // Several groups may share the old list.
		for k, t := range g.outcome.Spec.Topics {
			recordsBetween := func(from, to sim.Time) float64 {
				return st.topicRecordsDuring(t, timespan.Span{From: from, To: to})
			}
			waits := g.Waits.DeliveryLatencyByTopic[k]
			replicas := st.Spec.Topics[t].ReplicationFactor
			latencies[k] = st.withStalls(&g.DeliveryLatencyByTopic[k], waits, stalls, replicas, recordsBetween)
		}
		g.DeliveryLatencyByTopic = latencies
	}
}

// withStalls returns a latency distribution in which the records that meet a stall on any of the given
// number of brokers also wait for the rest of that stall. It adds these delays to waits.
func (st *Stage) withStalls(
	latency *stats.Sketch, waits *breakdown.Distribution, stalls []backlogStall, brokers int,
	recordsBetween func(from, to sim.Time) float64,
) (sum stats.Sketch) {
	const points = 16 // number of equally likely waiting times per stall
	end, _ := st.LoadAndRunEnd()
	unaffected := float64(latency.Count())
	weight := unaffected / max(1, recordsBetween(sim.Time(st.Spec.Warmup), end))
	var delays []breakdown.Delay
	for _, x := range stalls {
		probability := 1 - math.Pow(1-x.length.Seconds()/scenario.WriteStallPeriod.Seconds(), float64(brokers))
		affected := min(unaffected, weight*probability*recordsBetween(min(x.From, end), min(x.To, end)))
		var delayed stats.Sketch
		for i := range points {
			rest := (float64(i) + 0.5) / points * float64(x.length)
			baseline.MergeWithOffset(&delayed, latency, rest)
			delays = append(delays, breakdown.Delay{
				Fraction: affected / points / float64(latency.Count()),
				Parts:    wait.Parts{{State: wait.DiskBusy.On(wait.Producer), Seconds: time.Duration(rest).Seconds()}},
				Users:    x.readers,
			})
		}
		sum.MergeScaled(&delayed, 1, affected)
		unaffected -= affected
	}
	sum.MergeScaled(latency, 1, unaffected)
	waits.AddDelays(delays)
	return sum
}
