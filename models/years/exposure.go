package years

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// An exposure holds what the outages of an incident put at risk, apart from the calculated losses.
type exposure struct {
	leaderRates []float64 // by topic, the peak records/s of the partitions that lost their leader; 0 with acks=all
	blockedTime time.Duration
}

func (l *clusterLayout) exposureOf(x *incident) exposure {
	return l.exposureIn(x, l.replicaPlacementOfRun(x.runIndex))
}

func (l *clusterLayout) exposureIn(x *incident, placement [][]int) exposure {
	e := exposure{make([]float64, len(l.spec.Topics)), max(x.timeWithoutQuorum, l.blockedTimeIn(x.outages, placement))}
	if len(x.faults) > 1 && x.faults[0].Kind == scenario.NetworkPartition { // A leader may have lost its followers.
		e.blockedTime = max(e.blockedTime, x.faults[0].Duration)
	}
	affected := x.affectedBrokers()
	if len(affected) == 0 {
		return e
	}

	for t, traffic := range l.trafficByTopic {
		partitions := l.spec.Topics[t].Partitions
		for _, replicas := range placement[:partitions] {
			if traffic.hasWriterWithoutAcksAll && len(replicas) > 1 && affected[replicas[0]] {
				e.leaderRates[t] += traffic.peakRate / float64(partitions)
			}
		}
		placement = placement[partitions:]
	}
	return e
}

// outagesOf returns the outages of an incident without simulating its clients. They last until the brokers have
// re-replicated their logs.
func (l *clusterLayout) outagesOf(ctx context.Context, x *incident) []flow.Outage {
	if len(x.faults) == 0 {
		return nil
	}
	end := x.simulationDuration() + maxCatchUpTime
	outages := l.flowModelWithFaults(x.faults, end).Outages(ctx, x.runIndex)
	for i := range outages {
		outages[i].To = min(outages[i].To, sim.Time(end))
	}
	return outages
}

// blockedTimeIn returns for how long a partition lacks so many replicas that it may reject writes.
func (l *clusterLayout) blockedTimeIn(outages []flow.Outage, placement [][]int) time.Duration {
	var changes []sim.Time
	for _, o := range outages {
		changes = append(changes, o.From, o.To)
	}
	slices.Sort(changes)

	blocked := time.Duration(0)
	tolerated := l.toleratedMissingReplicas()
	for i := 1; i < len(changes); i++ {
		missing := map[int]bool{}
		for _, o := range outages {
			if o.From < changes[i] && changes[i] <= o.To {
				for _, b := range o.Brokers {
					missing[int(b)] = true
				}
			}
		}
		if slices.ContainsFunc(
			placement,
			func(replicas []int) bool { return countReplicasOn(replicas, missing) > tolerated },
		) {
			blocked += changes[i].Sub(changes[i-1])
		}
	}
	return blocked
}

// toleratedMissingReplicas returns how many replicas any partition can lack and still accept the writes
// of all its producers.
func (l *clusterLayout) toleratedMissingReplicas() int {
	tolerated := math.MaxInt
	for i := range l.spec.Producers {
		for _, t := range l.spec.Producers[i].TopicIndexes() {
			topic := &l.spec.Topics[t]
			needed := 1
			if l.spec.Producers[i].Config.Acks == scenario.AcksAll {
				needed = topic.Config.MinInsyncReplicas
			}
			tolerated = min(tolerated, max(0, topic.ReplicationFactor-needed))
		}
	}
	return tolerated
}

// A topicTraffic describes how a topic is written.
type topicTraffic struct {
	peakRate                float64 // records/s, including forwarded ones
	hasWriterWithoutAcksAll bool
}

// computeTraffic sets the traffic of each topic.
func (l *clusterLayout) computeTraffic() {
	produced := make([]float64, len(l.spec.Topics))
	relayed := 0.0
	absorbed := scenario.Year.Seconds()
	for i := range l.spec.Producers {
		p := &l.spec.Producers[i]
		peak := float64(workload.NewCurve(p.Rate, l.loadCyclePeriod).MaxRate(0, sim.Time(l.loadCyclePeriod)))
		for _, t := range p.TopicIndexes() {
			produced[t] += peak / float64(len(p.TopicIndexes()))
		}
		if p.HasOutbox {
			relayed += peak
			continue
		}
		buffered := float64(p.Config.BufferMemory) * float64(p.Instances) / max(1, peak*float64(p.RecordSize.Mean))
		absorbed = min(absorbed, buffered, p.Config.DeliveryTimeout.Seconds())
	}
	l.absorbedStall = time.Duration(absorbed * float64(time.Second))

	rates := l.withForwardedRates(produced)
	l.peakRateWithoutOutbox = max(0, stats.Sum(rates)-relayed)
	for _, rate := range rates {
		l.trafficByTopic = append(l.trafficByTopic, topicTraffic{peakRate: rate})
	}
	l.markTopicClients()
}

func (l *clusterLayout) computeStoredRecords() {
	period := *l.spec
	period.Duration = l.loadCyclePeriod
	l.stored = lossbound.StoredIn(&period, l.meanRate, nil, l.partitionShareCache)
}

// meanRate returns a producer's records per second over the period of the load.
func (l *clusterLayout) meanRate(p *scenario.Producer) float64 {
	records := workload.NewCurve(p.Rate, l.loadCyclePeriod).Integral(sim.Time(l.loadCyclePeriod))
	return records / l.loadCyclePeriod.Seconds()
}

// markTopicClients records which topics are written without acks=all.
func (l *clusterLayout) markTopicClients() {
	for i := range l.spec.Producers {
		if p := &l.spec.Producers[i]; p.Config.Acks != scenario.AcksAll {
			for _, t := range l.spec.TopicsWrittenBy(p) {
				l.trafficByTopic[t].hasWriterWithoutAcksAll = true
			}
		}
	}
	for i := range l.spec.Groups {
		g := &l.spec.Groups[i]
		if isForwardingWithoutAcksAll(g) {
			l.trafficByTopic[*g.Forward].hasWriterWithoutAcksAll = true
		}
	}
}

func isForwardingWithoutAcksAll(g *scenario.Group) bool {
	return g.Writer != nil && g.Writer.Config.Acks != scenario.AcksAll
}

// withForwardedRates returns the record rate of each topic, including the records that groups forward to it. Each pass
// follows the records through one more group, so the order of the groups does not matter.
func (l *clusterLayout) withForwardedRates(produced []float64) []float64 {
	rates := produced
	for range l.spec.Groups {
		next := slices.Clone(produced)
		for i := range l.spec.Groups {
			if g := &l.spec.Groups[i]; g.Forward != nil {
				for _, t := range g.Topics {
					next[*g.Forward] += rates[t]
				}
			}
		}
		if slices.Equal(next, rates) {
			break
		}
		rates = next
	}
	return rates
}
