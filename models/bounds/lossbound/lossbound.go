// Package lossbound calculates how many records faults can lose with the worst timing. It works from
// the scenario, not from simulated events. The bound is always rate × share of the traffic × time at
// risk, plus an allowance for chance. Three callers differ in what is known:
//   - Run.Fill has the faults and the replica placement of one run (loss.bound.acked).
//   - ForScenario has the faults, and covers every placement (`kafkasim bounds`).
//   - ForAnyFaults has only the number and length of the faults.
//
// With known faults, the calculation has these steps:
//   - disruptions.go finds the brokers that each fault stops, cuts off or slows down.
//   - classes.go groups the partitions that these faults affect alike.
//   - windows.go finds the periods in which each partition can acknowledge a record and lose it later.
//   - exposure.go counts the records that the partitioner sends to partitions in those periods.
//   - chance.go adds the allowance for random arrivals and partitioning.
//   - own_faults.go lowers the result to that of ForAnyFaults, if the faults are within its limits.
//
// retained.go counts the records of a run that precede its faults, and reading.go finds the groups that have read them.
// stalls.go counts the records that producers lose before an acknowledgement.
package lossbound

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Run holds the inputs of the bound other than the scenario.
type Run struct {
	Seed        uint64        // selects the replica placement
	PriorUptime time.Duration // how long the clusters carried their load before the run
	// Outages are the broker outages that the model simulated. They add what the scenario does not
	// determine: an outage without a fault, such as that of a full disk, and a long catch-up.
	Outages   []Outage
	KeyShares *workload.PartitionFractionCache
	// HasUnknownISR is true if the model has not computed whether an ISR falls below min.insync.replicas.
	HasUnknownISR bool

	// LagSeries has the lag.time of each declared group, in seconds at the points of Grid.
	LagSeries [][]float64
	Grid      result.Grid
}

// An Outage is a period in which a broker was down or fenced. Times are measured from the start of
// the run, and scenario.Forever means never.
type Outage struct {
	Cluster                      int
	Broker                       kafka.BrokerID // numbered from 1 in its cluster
	StartAt, RestartAt, InSyncAt time.Duration
	IsRunning                    bool // the broker was fenced, but its process did not stop
}

// Fill sets the bound of each producer in counts. It reads only the number of generated records, the lag, and the time
// below min.insync.replicas.
func (r *Run) Fill(counts *tally.Counts) {
	counts.HasMaxPossibleLoss = true
	generated := make([]int64, len(counts.Spec.Producers))
	for i := range generated {
		generated[i] = counts.Producers[i].Generated
	}

	spec := counts.Spec
	isBelowMinISR := func(t tally.Topic) bool { return t.UnderMinISRTime > 0 }
	if !r.HasUnknownISR && !slices.ContainsFunc(counts.Topics, isBelowMinISR) {
		spec = guarantee.WithHealthyISR(spec)
	}

	for i, byTopic := range r.recordsAtRisk(spec, generated, counts.Groups) {
		p := &counts.Producers[i]
		if p.ByTopic == nil {
			p.MaxPossibleAckedLoss = r.boundOf(byTopic[0], p.Generated)
			continue
		}
		for k := range p.ByTopic {
			p.ByTopic[k].MaxPossibleAckedLoss = r.boundOf(byTopic[k], p.ByTopic[k].Generated)
		}
		p.SumTopics()
	}
}

// isIncident reports whether the run is an incident of the yearly model. That model adds up many
// incidents under a steady load, so it needs the expected number of records at risk.
func (r *Run) isIncident() bool { return r.PriorUptime > 0 }

func (r *Run) boundOf(atRisk float64, generated int64) int64 {
	if !r.isIncident() {
		atRisk = min(atRisk, float64(generated))
	}
	return int64(math.Round(atRisk))
}

// recordsAtRisk returns the calculated bound for each topic of each producer.
func (r *Run) recordsAtRisk(spec *scenario.Spec, generated []int64, groups []tally.Group) [][]float64 {
	total := make([][]float64, len(spec.Producers))
	for i := range total {
		total[i] = make([]float64, len(spec.Producers[i].TopicIndexes()))
	}
	if len(r.Outages) == 0 &&
		!slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Kind.AffectsServers() }) {
		return total
	}
	layout := newLayout(spec, r.Seed)
	cases := layout.casesByCluster(r.Outages)
	byTopic := writersByTopic(spec, generated)
	sequence := r.ownSequenceOf(spec, cases, byTopic, groups)
	for t, writers := range byTopic {
		if len(writers) == 0 {
			continue
		}
		risks := layout.topicRisks(t, cases[spec.Topics[t].Cluster])
		for i := range writers {
			w := &writers[i]
			limit := r.limitOf(w, r.worstExposures(w, risks))
			if b, isLower := sequence.boundBelow(limit, result.AckedLoss, w); isLower {
				limit = b.Value
			}
			total[w.producer][w.position] += limit
		}
	}
	return total
}

// limitOf returns the bound for a writer's exposures. It is infinite if all its records are exposed.
func (r *Run) limitOf(w *writer, exposures []exposure) float64 {
	switch {
	case r.isIncident():
		return sumExposures(exposures).atRisk
	case len(exposures) > 0 && !w.hasKnownRate:
		return math.Inf(1)
	}
	return w.limit(sumExposures(exposures))
}

// worstExposures returns a writer's exposures for the faults' targets that are worst for it.
func (r *Run) worstExposures(w *writer, risks []*topicRisk) (worst []exposure) {
	if w.client.Config.Acks == scenario.AcksNone {
		return nil
	}
	most := 0.0
	for _, risk := range risks {
		exposures := r.exposuresOf(w, risk)
		if limit := r.limitOf(w, exposures); limit > most {
			most = limit
			worst = exposures
		}
	}
	return worst
}
