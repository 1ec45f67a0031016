package years

import (
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
)

// An exposure bounds the acknowledged records that an incident can lose, based on the partitions
// that it affected.
type exposure struct {
	leaderRate        float64 // peak records/s of partitions that lost their leader; 0 with acks=all
	recordsOnLostSets float64 // records at risk in partitions that lost all replicas
}

// exposureOf returns the exposure of a simulated incident.
func (s *setup) exposureOf(x *incident) exposure {
	affected := x.affectedBrokers()
	first, last := sim.Never, sim.Time(0)
	for _, o := range x.outages {
		first, last = min(first, o.From), max(last, o.From)
	}
	if len(affected) == 0 {
		return exposure{}
	}
	allAffected := func(replicas []int) bool { return countReplicasOn(replicas, affected) == len(replicas) }
	exposed := exposure{recordsOnLostSets: s.peakRateOf(x.replication, allAffected) * (last.Sub(first) + maxUnflushedTime + s.unconsumedLogAge()).Seconds()}
	if !s.allProducersUseAcksAll() {
		exposed.leaderRate = s.peakRateOf(x.replication, func(replicas []int) bool { return affected[replicas[0]] })
	}
	return exposed
}

// unconsumedLogAge returns the log age if the scenario has no consumers, and 0 otherwise. Only
// records that have not been consumed are lost with the last replica.
func (s *setup) unconsumedLogAge() time.Duration {
	if len(s.spec.Groups) > 0 {
		return 0
	}
	return s.logAge()
}

// computePeakRates sets the peak record rate of each partition.
func (s *setup) computePeakRates() {
	topics := make([]float64, len(s.spec.Topics))
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		for _, t := range p.TopicIndexes() {
			topics[t] += float64(workload.NewCurve(p.Rate, s.period).MaxRate(0, sim.Time(s.period))) / float64(len(p.TopicIndexes()))
		}
	}
	for i := range s.spec.Groups {
		if g := &s.spec.Groups[i]; g.Forward != nil { // the group forwards the records that it consumes
			for _, t := range g.Topics {
				topics[*g.Forward] += topics[t]
			}
		}
	}
	for t, peak := range topics {
		for range s.spec.Topics[t].Partitions {
			s.peakRates = append(s.peakRates, peak/float64(s.spec.Topics[t].Partitions))
		}
	}
}

// peakRateOf returns the total peak rate of the partitions whose replicas, in the given run,
// satisfy include.
func (s *setup) peakRateOf(number int, include func(replicas []int) bool) float64 {
	sum := 0.0
	for i, replicas := range s.placements[number] {
		if include(replicas) {
			sum += s.peakRates[i]
		}
	}
	return sum
}
