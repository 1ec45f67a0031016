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

// lossExposureOf returns how much traffic and how many records an incident's outages put at risk.
func (l *clusterLayout) lossExposureOf(x *incident) lossExposure {
	affected := x.affectedBrokers()
	first, last := sim.Never, sim.Time(0)
	for _, o := range x.outages {
		first, last = min(first, o.From), max(last, o.From)
	}
	if len(affected) == 0 {
		return lossExposure{}
	}
	allAffected := func(replicas []int) bool { return countReplicasOn(replicas, affected) == len(replicas) }
	exposed := lossExposure{
		recordsOnLostReplicaSets: float64(l.peakRateOf(x.runIndex, allAffected)*
			(last.Sub(first)+maxUnflushedTime).Seconds()) + l.unconsumedRecordsOf(x.runIndex, allAffected),
	}
	if !l.allWritersUseAcksAll() {
		exposed.recordRateOfLostLeaders = l.peakRateOf(x.runIndex, func(replicas []int) bool {
			return affected[replicas[0]]
		})
	}
	return exposed
}

// lossBoundOf bounds the losses of an incident without simulating its clients. Both parts follow from
// the incident's outages, which last until the brokers have re-replicated their logs. leaderLoss is
// the traffic, in seconds, that a partition may lose with its leader.
func (l *clusterLayout) lossBoundOf(ctx context.Context, x incident, leaderLoss float64) lossBound {
	if len(x.faults) == 0 {
		return lossBound{}
	}
	end := x.simulationDuration() + maxCatchUpTime
	x.outages = l.flowModelWithFaults(x.faults, end).Outages(ctx, x.runIndex)
	for i := range x.outages {
		x.outages[i].To = min(x.outages[i].To, sim.Time(end))
	}
	return lossBound{acked: l.lossExposureOf(&x).records(leaderLoss), rejected: l.maxRejectedRecordsIn(x.outages)}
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

// unconsumedRecordsOf returns an upper bound on the retained records that no group consumes, in the
// partitions whose replicas satisfy include. Consumed records do not count as lost when a partition
// loses its last replica.
func (l *clusterLayout) unconsumedRecordsOf(number int, include func(replicas []int) bool) (records float64) {
	first := 0
	for t := range l.spec.Topics {
		topic := &l.spec.Topics[t]
		isConsumed := slices.ContainsFunc(l.spec.Groups, func(g scenario.Group) bool {
			return slices.Contains(g.Topics, t)
		})
		for p := first; p < first+topic.Partitions && !isConsumed; p++ {
			if include(l.replicaPlacementsByRun[number][p]) {
				records += float64(l.peakRateByPartition[p] * l.oldestRecordAge().Seconds())
			}
		}
		first += topic.Partitions
	}
	return records
}

// computePeakRates sets the peak record rate of each partition.
func (l *clusterLayout) computePeakRates() {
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
	for t, peak := range l.withForwardedRates(produced) {
		for range l.spec.Topics[t].Partitions {
			l.peakRateByPartition = append(l.peakRateByPartition, peak/float64(l.spec.Topics[t].Partitions))
		}
	}
	l.peakRateWithoutOutbox = max(0, sumValues(l.peakRateByPartition)-relayed)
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

// peakRateOf returns the total peak rate of the partitions whose replicas, in the given run,
// satisfy include.
func (l *clusterLayout) peakRateOf(number int, include func(replicas []int) bool) float64 {
	sum := 0.0
	for i, replicas := range l.replicaPlacementsByRun[number] {
		if include(replicas) {
			sum += l.peakRateByPartition[i]
		}
	}
	return sum
}
