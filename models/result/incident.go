package result

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An Incident is a fault that was simulated in detail with the batch model. The coarser flow model
// takes its outage durations from such simulations.
type Incident struct {
	What  string  // description of the failure, such as "a broker dies"
	Rate  float64 // load in records per second per partition; 0 if the outage durations do not depend on load
	Key   string  // key that identifies the simulated configuration; draws with the same key and number are the same
	Draws []Draw  // outcome of each simulation of the incident, ordered by Draw.Number
}

// A Draw is the outcome of one simulation of an incident, for the partitions whose leader failed.
// Writes is how long records waited for an acknowledgement, and Reads is how long they waited for a
// consumer. A wait that never ended is scenario.Forever.
type Draw struct {
	Number        int
	Writes, Reads time.Duration
}

// DescribeIncidents returns a description of each simulated incident from which the flow model took
// outage durations. Incidents with the same faults and load are described together, and a simulation
// counts once even if several runs used it.
func DescribeIncidents(incidents []Incident) []string {
	incidents = slices.Clone(incidents)
	slices.SortStableFunc(incidents, func(a, b Incident) int {
		return cmp.Or(cmp.Compare(a.What, b.What), cmp.Compare(a.Rate, b.Rate), cmp.Compare(a.Key, b.Key))
	})
	var descriptions []string
	for len(incidents) > 0 {
		merged := incidents[0]
		n := 0
		merged.Draws = nil
		seen := map[string]bool{}
		for ; n < len(incidents) && incidents[n].What == merged.What && incidents[n].Rate == merged.Rate; n++ {
			for _, d := range incidents[n].Draws {
				if id := fmt.Sprint(incidents[n].Key, " ", d.Number); !seen[id] {
					seen[id] = true
					merged.Draws = append(merged.Draws, d)
				}
			}
		}
		descriptions = append(descriptions, merged.describe())
		incidents = incidents[n:]
	}
	return descriptions
}

func (i *Incident) describe() string {
	text := format.Capitalize(i.What)
	if len(i.Draws) == 0 {
		return text
	}
	if i.Rate > 0 {
		text += " at " + format.WholeNumber(i.Rate) + " records/s per partition"
	}
	return fmt.Sprintf("%s. On the affected partitions, writes stall %s and reads stall %s (mean of %s)", text,
		describeMeanDuration(i.Draws, func(d Draw) time.Duration { return d.Writes }),
		describeMeanDuration(i.Draws, func(d Draw) time.Duration { return d.Reads }),
		format.Count(len(i.Draws), "simulation"))
}

// describeMeanDuration describes the mean of an outage duration over all simulations of an
// incident. It returns "from then on" if the outage never ended in one of them.
func describeMeanDuration(draws []Draw, durationOf func(Draw) time.Duration) string {
	sum := 0.0
	for _, d := range draws {
		if durationOf(d) == scenario.Forever {
			return "indefinitely"
		}
		sum += durationOf(d).Seconds()
	}
	return "for " + format.RoundedSeconds(sum/float64(len(draws)))
}
