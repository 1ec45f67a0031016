package lossbound

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An exposure is a writer's traffic while some partitions are at risk.
type exposure struct {
	volume
	duration time.Duration // how long any partition is at risk
	endAt    time.Duration
	cause    *episode // the episode with which the risk begins; nil if it has no single cause
}

func sumExposures(exposures []exposure) (sum volume) {
	for _, x := range exposures {
		sum.written += x.written
		sum.atRisk += x.atRisk
	}
	return sum
}

// An edge is the start or end of a period in which a class is at risk, or may be avoided.
type edge struct {
	at    time.Duration
	class int
	step  int      // 1 at the start, and -1 at the end
	cause *episode // nil for a period in which the partitioner may avoid the class
}

// edgesOf returns the edges of all classes in time order, or nil if no class is at risk.
func (r *topicRisk) edgesOf(w *writer) (edges []edge) {
	add := func(class int, x guarantee.TimeWindow, cause *episode) {
		edges = append(edges, edge{x.From, class, 1, cause}, edge{x.To, class, -1, cause})
	}
	for i := range r.classes {
		for k := range r.classes[i].episodes {
			e := &r.classes[i].episodes[k]
			for _, x := range r.windowsOf(e, w) {
				add(i, x, e)
			}
		}
	}
	if edges == nil {
		return nil
	}
	for i := range r.classes {
		for _, x := range r.classes[i].impairments {
			if w.client.Partitioner == scenario.AvoidUnderReplicated { // Its view of the ISR may be outdated.
				x.To = addTimes(x.To, w.client.Config.MetadataMaxAge)
			}
			if x.mayStallLeader || w.avoidsFollowerFaults() {
				add(i, x.TimeWindow, nil)
			}
		}
	}
	slices.SortFunc(edges, func(a, b edge) int { return cmp.Compare(a.at, b.at) })
	return edges
}

// A classState holds the periods of a class that are open at one time.
type classState struct {
	risks, impairments int
	keyedShare         float64 // of the writer's records, if they have keys
}

// exposuresOf returns a writer's exposures in time order. If a feature is outside the formula, one
// exposure holds all records until the risk ends.
func (r *Run) exposuresOf(w *writer, risk *topicRisk) []exposure {
	exposures := r.timedExposuresOf(w, risk)
	if r.isIncident() || w.untimedFeature() == "" {
		return exposures
	}
	var end time.Duration
	if len(exposures) > 0 {
		end = exposures[len(exposures)-1].endAt
	}
	if guarantee.MayReuseSequences(w.client) {
		end = w.rate.End().Sub(0)
	}
	records := w.recordsIn(guarantee.TimeWindow{To: end})
	if records == 0 {
		return nil
	}
	return []exposure{{volume: volume{records, records}, duration: end, endAt: end}}
}

// timedExposuresOf integrates a writer's rate × the share of the partitions that are at risk.
func (r *Run) timedExposuresOf(w *writer, risk *topicRisk) (exposures []exposure) {
	edges := risk.edgesOf(w)
	if edges == nil {
		return nil
	}
	states := r.classStatesOf(w, risk)
	var cause *episode
	countedUntil := -scenario.Forever
	for i, e := range edges[:len(edges)-1] {
		if e.cause == nil {
			states[e.class].impairments += e.step
		} else {
			states[e.class].risks += e.step
		}
		if e.cause != nil && e.step > 0 {
			cause = e.cause
		}
		x := guarantee.TimeWindow{From: max(e.at, -r.PriorUptime), To: edges[i+1].at}
		if x.From >= x.To {
			continue
		}
		share := risk.shareAtRisk(w, states)
		if share == 0 {
			continue
		}
		if len(exposures) == 0 ||
			(countedUntil < x.From && exposures[len(exposures)-1].cause.StartAt != cause.StartAt) {
			exposures = append(exposures, exposure{cause: cause})
		}
		written := w.recordsIn(x) + w.recordsBeforeRun(x, cause.lastFaultAt) + w.backlogAt(x, countedUntil)
		last := &exposures[len(exposures)-1]
		last.written += written
		last.atRisk += float64(share * written)
		last.endAt = min(x.To, w.rate.End().Sub(0))
		last.duration += max(0, last.endAt-x.From)
		countedUntil = x.To
	}
	return exposures
}

// classStatesOf returns the state of each class before the first edge.
func (r *Run) classStatesOf(w *writer, risk *topicRisk) []classState {
	states := make([]classState, len(risk.classes))
	switch {
	case w.source.Keys.Count == 0:
	case risk.spread != nil:
		for i := range states {
			states[i].keyedShare = w.hottestShare(r.KeyShares, risk.classes[i].partitionCount)
		}
	default:
		initial := r.KeyShares.RecordFractionsByPartition(w.source.Keys, risk.topic.Partitions)
		for p, share := range r.KeyShares.RecordFractionsByPartition(w.source.Keys, len(risk.classByPartition)) {
			if p < len(initial) { // Otherwise a fault adds the partition.
				share = max(share, initial[p])
			}
			states[risk.classByPartition[p]].keyedShare += share
		}
	}
	return states
}

// shareAtRisk returns the largest expected share of a writer's records that goes to partitions at risk.
func (r *topicRisk) shareAtRisk(w *writer, states []classState) float64 {
	var atRisk, avoided int
	keyedShare := 0.0
	for i, s := range states {
		switch {
		case s.risks > 0:
			atRisk += r.classes[i].partitionCount
			keyedShare += s.keyedShare
		case s.impairments > 0:
			avoided += r.classes[i].partitionCount
		}
	}
	if w.source.Keys.Count != 0 || atRisk == 0 {
		return min(1, keyedShare)
	}
	return w.keylessShare(atRisk, min(avoided, r.maxImpairedPartitions))
}

// recordsIn returns the expected records in the part of a window that lies within the run.
func (w *writer) recordsIn(x guarantee.TimeWindow) float64 {
	from := sim.Time(max(x.From, 0))
	to := min(sim.Time(x.To), w.rate.End())
	if from >= to {
		return 0
	}
	return float64(w.fraction * (w.rate.Integral(to) - w.rate.Integral(from)))
}

// recordsBeforeRun returns the expected records in the rest of a window, at the rate of the time faultAt.
func (w *writer) recordsBeforeRun(x guarantee.TimeWindow, faultAt time.Duration) float64 {
	if x.From >= 0 {
		return 0
	}
	return float64(w.fraction * float64(w.rate.Rate(sim.Time(faultAt))) * (min(x.To, 0) - x.From).Seconds())
}

// backlogAt returns the older records that the relay of an outbox may still send during a window,
// without those before countedUntil.
func (w *writer) backlogAt(x guarantee.TimeWindow, countedUntil time.Duration) (records float64) {
	for _, stored := range w.backlogs {
		records += w.recordsIn(guarantee.TimeWindow{From: max(stored.From, countedUntil), To: min(stored.To, x.From)})
	}
	return records
}
