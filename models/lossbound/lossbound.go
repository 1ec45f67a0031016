// Package lossbound calculates loss.bound.acked: how many acknowledged records the faults of one
// run could lose with the worst timing. It works from the scenario and the run's replica placement,
// not from simulated events, so the batch model and the flow model report the same bound.
//
// The calculation has four steps:
//   - disruptions.go finds the brokers that each fault stops, cuts off or slows down.
//   - classes.go groups the partitions that these faults affect alike.
//   - windows.go finds the periods in which each partition can acknowledge a record and lose it later.
//   - lossbound.go counts the records that producers write in those periods.
package lossbound

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Run holds the inputs of the bound other than the scenario.
type Run struct {
	Seed        uint64        // selects the replica placement
	PriorUptime time.Duration // how long the clusters carried their load before the run
	// Outages are the broker outages that the model simulated. They add what the scenario does not
	// determine: an outage without a fault, such as that of a full disk, and a long catch-up.
	Outages   []Outage
	KeyShares *workload.PartitionFractionCache
}

// An Outage is a period in which a broker was down or fenced. Times are measured from the start of
// the run, and scenario.Forever means never.
type Outage struct {
	Cluster                      int
	Broker                       kafka.BrokerID // numbered from 1 in its cluster
	StartAt, RestartAt, InSyncAt time.Duration
	IsRunning                    bool // the broker was fenced, but its process did not stop
}

// Fill sets the bound of each producer in counts. The bound is at most the number of generated
// records. It assumes the expected rate in each partition, and a cluster that is healthy apart from
// its faults, so it is raised to the run's loss if that is higher.
func (r *Run) Fill(counts *tally.Counts) {
	counts.HasMaxPossibleLoss = true
	generated := make([]int64, len(counts.Spec.Producers))
	for i := range generated {
		generated[i] = counts.Producers[i].Generated
	}
	for i, byTopic := range r.recordsAtRisk(counts.Spec, generated) {
		p := &counts.Producers[i]
		arrivals := counts.Spec.Producers[i].Arrivals
		if p.ByTopic == nil {
			p.MaxPossibleAckedLoss = r.boundOf(byTopic[0], arrivals, &p.RecordCounts)
			continue
		}
		for k := range p.ByTopic {
			p.ByTopic[k].MaxPossibleAckedLoss = r.boundOf(byTopic[k], arrivals, &p.ByTopic[k].RecordCounts)
		}
		p.SumTopics()
	}
}

// chanceDeviations is the allowance for random arrivals, in standard deviations. The variance of a Poisson
// count equals its mean, and a large count exceeds this allowance once in 30,000 cases.
const chanceDeviations = 4

func (r *Run) boundOf(atRisk float64, arrivals scenario.ArrivalProcess, counts *tally.RecordCounts) int64 {
	if r.PriorUptime == 0 { // Otherwise the run is an incident of the yearly model, which needs the expected value.
		if arrivals != scenario.EvenlySpacedArrivals {
			atRisk = math.Ceil(atRisk + float64(chanceDeviations*math.Sqrt(atRisk)))
		}
		atRisk = min(atRisk, float64(counts.Generated))
	}
	return max(int64(math.Round(atRisk)), counts.LostAcked)
}

// recordsAtRisk returns the calculated bound for each topic of each producer. If a fault's target is
// only known during the run, each topic is counted with the target that is worst for it.
func (r *Run) recordsAtRisk(spec *scenario.Spec, generated []int64) [][]float64 {
	total := make([][]float64, len(spec.Producers))
	for i := range total {
		total[i] = make([]float64, len(spec.Producers[i].TopicIndexes()))
	}
	if len(r.Outages) == 0 &&
		!slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Kind.AffectsServers() }) {
		return total
	}
	layout := newLayout(spec, r.Seed)
	casesByCluster := make([][]disruptionCase, len(spec.Clusters))
	for c := range spec.Clusters {
		casesByCluster[c] = layout.disruptionCases(c, r.Outages)
	}
	for t, writers := range writersByTopic(spec, generated) {
		if len(writers) == 0 {
			continue
		}
		worst := make([]float64, len(writers))
		for _, c := range layout.casesAffecting(t, casesByCluster[spec.Topics[t].Cluster]) {
			risk := layout.topicRiskOf(t, c)
			for i := range writers {
				worst[i] = max(worst[i], r.recordsInWindows(&writers[i], risk))
			}
		}
		for i := range writers {
			total[writers[i].producer][writers[i].position] += worst[i]
		}
	}
	return total
}

// A writer is a path on which a producer's records reach one topic.
type writer struct {
	producer int
	position int // position, among the producer's topics, of the topic at which the path starts
	acks     scenario.Acks
	fraction float64         // fraction of the producer's records that take this path
	rate     *workload.Curve // the producer's total rate
	keys     scenario.KeyDistribution
	backlogs []guarantee.TimeWindow // periods whose records may stay in an outbox, and be sent at any later time
}

// writersByTopic returns the paths to each topic. They include the topics that a producer may fail
// over to, and those to which consumer groups forward its records.
func writersByTopic(spec *scenario.Spec, generated []int64) [][]writer {
	all := make([][]writer, len(spec.Topics))
	var add func(w writer, topic int)
	add = func(w writer, topic int) {
		if w.acks != scenario.AcksNone {
			all[topic] = append(all[topic], w)
		}
		for i := range spec.Groups {
			if g := &spec.Groups[i]; g.Forward != nil && slices.Contains(g.Topics, topic) {
				w.acks = g.Writer.Config.Acks
				add(w, *g.Forward)
			}
		}
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		w := writer{
			producer: i,
			acks:     p.Config.Acks,
			keys:     p.Keys,
			fraction: 1 / float64(len(p.TopicIndexes())),
			rate:     rateOf(spec, i, generated[i]),
		}
		w.backlogs = backlogPeriodsOf(spec, i)
		for k, t := range p.TopicIndexes() {
			w.position = k
			add(w, t)
			for _, destination := range spec.AlternativeTopics(p, t) {
				add(w, destination)
			}
		}
	}
	return all
}

// backlogPeriodsOf returns the periods in which the relay of an outbox may be down or about to fail
// over. Each begins at the earliest possible checkpoint.
func backlogPeriodsOf(spec *scenario.Spec, producer int) (periods []guarantee.TimeWindow) {
	p := &spec.Producers[producer]
	for i := 0; p.HasOutbox && i < len(spec.Faults); i++ {
		f := &spec.Faults[i]
		length := time.Duration(0)
		switch {
		case p.Standby != nil && zones.LosesRegion(spec, f, p.Location):
			length = min(f.Duration, zones.TakeoverTime(spec, f, p)-f.At)
		case f.Kind == scenario.ProducerCrash && f.Target.Producer == producer, zones.StopsProducer(spec, f, p):
			length = f.Duration
		case p.Standby != nil && f.Kind.AffectsServers():
			length = p.Standby.After
		}
		if length > 0 && length < spec.Duration+spec.Drain-f.At {
			periods = append(periods, guarantee.TimeWindow{From: max(0, f.At-p.CheckpointInterval), To: f.At + length})
		}
	}
	return periods
}

// rateOf returns a producer's record rate. If the scenario does not set it, because acknowledgements
// or a service pace the producer, it is the mean rate of the run.
func rateOf(spec *scenario.Spec, producer int, generated int64) *workload.Curve {
	p := &spec.Producers[producer]
	if p.Arrivals != scenario.SendAfterAck && spec.ServiceOwningProducer(producer) < 0 {
		return workload.NewCurve(p.Rate, spec.Duration)
	}
	mean := unit.Rate(float64(generated) / spec.Duration.Seconds())
	return workload.NewCurve(scenario.RateCurve{Shape: scenario.ConstantRate, Peak: mean, Weekend: 1}, spec.Duration)
}

// recordsInWindows returns how many records a writer sends to a topic's partitions while they are
// at risk.
func (r *Run) recordsInWindows(w *writer, risk *topicRisk) (records float64) {
	exposuresByClass := make([][]exposure, len(risk.classes))
	for i := range risk.classes {
		exposuresByClass[i] = r.exposuresOf(w, risk, &risk.classes[i])
	}
	for p, class := range risk.classByPartition {
		for _, x := range exposuresByClass[class] {
			share := x.keylessShare
			if w.keys.Count != 0 {
				share = r.keyedShare(w, risk, p)
			}
			records += float64(w.fraction * share * x.written)
		}
	}
	return records
}

// An exposure is a producer's traffic during one window of a partition.
type exposure struct {
	written float64 // records for all partitions, without those that an earlier window includes
	// keylessShare is the partition's fraction of the records without keys. Partitioners send them only to
	// partitions that have a leader.
	keylessShare float64
}

// exposuresOf returns an exposure for each window of a class.
func (r *Run) exposuresOf(w *writer, risk *topicRisk, class *partitionClass) []exposure {
	windows := risk.windowsOf(class, w.acks)
	exposures := make([]exposure, len(windows))
	countedUntil := -scenario.Forever
	for i, x := range windows {
		written := r.recordsBetween(w.rate, guarantee.TimeWindow{From: max(x.From, countedUntil), To: x.To}, x.faultAt)
		for _, stored := range w.backlogs {
			if countedUntil <= stored.To && stored.To < x.To { // The relay may still be catching up.
				written += r.recordsBetween(w.rate,
					guarantee.TimeWindow{From: stored.From, To: min(stored.To, x.From)}, x.faultAt)
			}
		}
		online := max(1, risk.topic.Partitions-risk.offlinePartitionCount(x))
		exposures[i] = exposure{written: written, keylessShare: 1 / float64(online)}
		countedUntil = max(countedUntil, x.To)
	}
	return exposures
}

// keyedShare returns the fraction of a writer's records that a partition receives if they have keys.
func (r *Run) keyedShare(w *writer, risk *topicRisk, partition int) float64 {
	n := risk.topic.Partitions
	if partition >= n { // A fault adds this partition.
		n = len(risk.classByPartition)
	}
	return r.KeyShares.RecordFractionsByPartition(w.keys, n)[partition]
}

// recordsBetween integrates a rate over a window. The part of the window before the run is counted
// at the rate of the time faultAt.
func (r *Run) recordsBetween(rate *workload.Curve, x guarantee.TimeWindow, faultAt time.Duration) (records float64) {
	if from, to := max(x.From, -r.PriorUptime), min(x.To, 0); from < to {
		records = float64(float64(rate.Rate(sim.Time(faultAt))) * (to - from).Seconds())
	}
	if from, to := sim.Time(max(x.From, 0)), min(sim.Time(x.To), rate.End()); from < to {
		records += rate.Integral(to) - rate.Integral(from)
	}
	return records
}
