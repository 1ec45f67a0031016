package result

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An Incident is one that a day took its times from.
type Incident struct {
	What  string  // breaks: "a broker dies"
	Rate  float64 // simulated records a second and partition; 0: times do not depend on it
	Key   string  // all that was simulated, which no other has
	Draws []Draw  // by number
	Words string  // of a part that an earlier release wrote: all that it says
}

// A Draw is what one simulated run of an incident did to partitions whose leader was hit: for how long
// records waited for an acknowledgement, and for a reader; Forever where one never came.
type Draw struct {
	Number        int
	Writes, Reads time.Duration
}

// IncidentWords say what a day's times were taken from, each incident once, whichever of its runs drew it.
func IncidentWords(incidents []Incident) []string {
	incidents = slices.Clone(incidents)
	slices.SortStableFunc(incidents, func(a, b Incident) int {
		return cmp.Or(cmp.Compare(a.What, b.What), cmp.Compare(a.Rate, b.Rate), cmp.Compare(a.Key, b.Key))
	})
	var words []string
	for len(incidents) > 0 {
		all, n := incidents[0], 1
		for ; n < len(incidents) && incidents[n].Key == all.Key; n++ {
			all.Draws = append(slices.Clip(all.Draws), incidents[n].Draws...)
		}
		words, incidents = append(words, all.words()), incidents[n:]
	}
	return words
}

func (i *Incident) words() string {
	if i.Words != "" {
		return i.Words
	}
	slices.SortFunc(i.Draws, func(a, b Draw) int { return cmp.Compare(a.Number, b.Number) })
	draws := slices.CompactFunc(i.Draws, func(a, b Draw) bool { return a.Number == b.Number })
	text := i.What
	if i.Rate > 0 {
		text += " at " + Number(math.Round(i.Rate)) + " records/s a partition"
	}
	return fmt.Sprintf("%s: no writes %s, no readers %s where it led; %d incidents simulated", text,
		lasting(draws, func(d Draw) time.Duration { return d.Writes }), lasting(draws, func(d Draw) time.Duration { return d.Reads }), len(draws))
}

// lasting says how long something was on average, if it always had an end.
func lasting(draws []Draw, of func(Draw) time.Duration) string {
	sum := 0.0
	for _, d := range draws {
		if of(d) == scenario.Forever {
			return "from then on"
		}
		sum += of(d).Seconds()
	}
	return "for " + Quantity(sum/float64(len(draws)), "s")
}
