package impact

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addHiddenStall extends a write stall to the longest period in which one of the given partitions was
// unavailable, if a producer uses transactions. The batch model measures a stall only while a record
// waits for the partition. A transactional producer sends nothing while its commit waits for another
// partition or for the coordinator, so even a permanent outage can go unmeasured.
func (set *incidentSampleSet) addHiddenStall(stall TimeInterval, partitions []batch.PartitionImpact, t *compressedTimeline) TimeInterval {
	if !slices.ContainsFunc(set.spec.Producers, func(p scenario.Producer) bool { return p.Config.Transactional }) {
		return stall
	}
	for i := range partitions {
		for _, period := range unavailablePeriods(&partitions[i], set.spec.Faults) {
			stall = longerInterval(stall, t.toIncidentInterval(period))
		}
	}
	return stall
}

// unavailablePeriods returns the periods of unavailability that include the start or end of a fault,
// or the end of the run. Each is taken to begin at the preceding start or end of a fault. A period that
// lasts until the end of the run ends at scenario.Forever.
func unavailablePeriods(p *batch.PartitionImpact, faults []scenario.Fault) (periods []batch.Interval) {
	times, states := append(batch.FaultBoundaryTimes(faults), scenario.Forever), p.StatesAtFaultBoundaries
	for i := 1; i < len(states); i++ {
		if !states[i].Unavailable {
			continue
		}
		from := times[i-1]
		for i+1 < len(states) && states[i+1].Unavailable {
			i++
		}
		if i+1 == len(states) {
			return append(periods, batch.Interval{From: from, To: scenario.Forever})
		}
		to := min(max(times[i], from+p.Unavailable), times[i+1]) // Recovery continues after the fault has ended.
		periods = append(periods, batch.Interval{From: max(from, to-p.Unavailable), To: to})
	}
	return periods
}
