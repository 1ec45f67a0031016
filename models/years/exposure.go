package years

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A lossExposure is an upper bound on the acknowledged records that an incident can lose, based on
// the partitions that it affected.
type lossExposure struct {
	recordRateOfLostLeaders  float64 // peak records/s of partitions that lost their leader; 0 with acks=all
	recordsOnLostReplicaSets float64 // records at risk in partitions that lost all replicas
}

// records returns the records at risk, if a partition loses leaderLoss seconds of traffic with its leader.
func (e lossExposure) records(leaderLoss float64) float64 {
	return e.recordsOnLostReplicaSets + float64(e.recordRateOfLostLeaders*leaderLoss)
}

// A topicExposure is the part of an incident's lossExposure that concerns one topic.
type topicExposure struct {
	lossExposure
	hasLostReplicaSet   bool
	recordsPerPartition float64 // records at risk in any one partition, if it loses all replicas
}

// An incidentExposure holds the lossExposure of all topics together, and that of each topic.
type incidentExposure struct {
	lossExposure
	byTopic []topicExposure // indexed like Spec.Topics
}

// lossExposureOf returns how much traffic and how many records an incident's outages put at risk.
func (l *clusterLayout) lossExposureOf(x *incident) incidentExposure {
	exposed := incidentExposure{byTopic: make([]topicExposure, len(l.spec.Topics))}
	affected := x.affectedBrokers()
	if len(affected) == 0 {
		return exposed
	}
	first, last := sim.Never, sim.Time(0)
	for _, o := range x.outages {
		first, last = min(first, o.From), max(last, o.From)
	}
	placement := l.replicaPlacementOfRun(x.runIndex)
	for t, traffic := range l.trafficByTopic {
		partitions := l.spec.Topics[t].Partitions
		rate := traffic.peakRate / float64(partitions)
		e := &exposed.byTopic[t]
		e.recordsPerPartition = float64(rate * (last.Sub(first) + maxUnflushedTime + traffic.unconsumedAge).Seconds())
		for _, replicas := range placement[:partitions] {
			if countReplicasOn(replicas, affected) == len(replicas) {
				e.hasLostReplicaSet = true
				e.recordsOnLostReplicaSets += e.recordsPerPartition
			}
			if traffic.hasWriterWithoutAcksAll && affected[replicas[0]] {
				e.recordRateOfLostLeaders += rate
			}
		}
		placement = placement[partitions:]
		exposed.recordsOnLostReplicaSets += e.recordsOnLostReplicaSets
		exposed.recordRateOfLostLeaders += e.recordRateOfLostLeaders
	}
	return exposed
}

// lossBoundOf bounds the losses of an incident without simulating its clients. Both parts follow from
// the incident's outages, which last until the brokers have re-replicated their logs. leaderLoss is
// the traffic, in seconds, that a partition may lose with its leader.
func (l *clusterLayout) lossBoundOf(ctx context.Context, x incident, leaderLoss float64) lossBound {
	if len(x.faults) == 0 {
		return lossBound{exposure: l.lossExposureOf(&x)}
	}
	end := x.simulationDuration() + maxCatchUpTime
	x.outages = l.flowModelWithFaults(x.faults, end).Outages(ctx, x.runIndex)
	for i := range x.outages {
		x.outages[i].To = min(x.outages[i].To, sim.Time(end))
	}
	return lossBound{
		exposure: l.lossExposureOf(&x), leaderLoss: leaderLoss, rejected: l.maxRejectedRecordsIn(x.outages),
	}
}

// maxRejectedRecordsIn returns how many records are produced while so many brokers are down or catching
// up that a partition may reject writes. It counts all partitions, because they share a producer's buffer.
func (l *clusterLayout) maxRejectedRecordsIn(outages []flow.Outage) float64 {
	var changes []sim.Time
	for _, o := range outages {
		changes = append(changes, o.From, o.To)
	}
	slices.Sort(changes)
	blocked := time.Duration(0)
	tolerated := l.toleratedMissingReplicas()
	for i := 1; i < len(changes); i++ {
		missing := 0
		for _, o := range outages {
			if o.From < changes[i] && changes[i] <= o.To {
				missing += len(o.Brokers)
			}
		}
		if missing > tolerated {
			blocked += changes[i].Sub(changes[i-1])
		}
	}
	return l.peakRateWithoutOutbox * blocked.Seconds()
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

// A topicTraffic describes how a topic is written and read.
type topicTraffic struct {
	peakRate                float64 // records/s, including forwarded ones
	hasWriterWithoutAcksAll bool
	// unconsumedAge is the age of the oldest records, or 0 if a group consumes the topic. Consumed records
	// do not count as lost when a partition loses its last replica.
	unconsumedAge time.Duration
}

// computeTraffic sets the traffic of each topic.
func (l *clusterLayout) computeTraffic() {
	produced := make([]float64, len(l.spec.Topics))
	relayed := 0.0
	for i := range l.spec.Producers {
		p := &l.spec.Producers[i]
		peak := float64(workload.NewCurve(p.Rate, l.loadCyclePeriod).MaxRate(0, sim.Time(l.loadCyclePeriod)))
		for _, t := range p.TopicIndexes() {
			produced[t] += peak / float64(len(p.TopicIndexes()))
		}
		if p.HasOutbox {
			relayed += peak
		}
	}
	rates := l.withForwardedRates(produced)
	l.peakRateWithoutOutbox = max(0, sumValues(rates)-relayed)
	age := l.oldestRecordAge()
	for _, rate := range rates {
		l.trafficByTopic = append(l.trafficByTopic, topicTraffic{peakRate: rate, unconsumedAge: age})
	}
	l.markTopicClients()
}

// markTopicClients records which topics are consumed, and which are written without acks=all.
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
		for _, t := range g.Topics {
			l.trafficByTopic[t].unconsumedAge = 0
		}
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
