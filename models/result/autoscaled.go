package result

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Decisions are what a replication tells of its autoscalers: their records, by group of the
// scenario, in the order of time.
func Decisions(spec *scenario.Spec, records []autoscale.Record) []Decision {
	var out []Decision
	for g, record := range records {
		config := spec.Groups[g].Autoscaler
		for _, e := range record {
			metric, each := "", false
			if config != nil {
				metric = config.Metrics()[e.Of]
				each = config.SeesEach(metric)
				if metric == "cpu" { // of its time, and not of what its pod requests
					e.Saw /= config.BusyShows()
				}
			}
			out = append(out, Decision{
				At: e.At, Group: spec.Groups[g].Name, From: e.From, To: e.Members, Wanted: e.Wanted,
				Metric: metric, Saw: e.Saw, Each: each, Held: e.Held.String(), Concurrency: spec.Groups[g].Concurrency,
			})
		}
	}
	slices.SortStableFunc(out, func(a, b Decision) int { return cmp.Compare(a.At, b.At) })
	return out
}

// Stuck is a sentence for each group that KEDA kept short of its partitions for longer than its
// HPA may remember that it wanted more. The decisions are those of a replication that ends then.
func Stuck(decisions []Decision, end time.Duration) (words []string) {
	var told []string
	for i := range decisions {
		d, until := &decisions[i], end
		if d.Held != autoscale.AlmostAll.String() || slices.Contains(told, d.Group) {
			continue
		}
		if next := slices.IndexFunc(decisions[i+1:], func(e Decision) bool { return e.Group == d.Group }); next >= 0 {
			until = decisions[i+1+next].At
		}
		if until-d.At > autoscale.DownscaleWindow {
			told = append(told, d.Group)
			words = append(words, fmt.Sprintf("KEDA kept group %s at %s however much waited: it asks for no more members than there are partitions, and the last ones are within the tolerance of its HPA, "+
				"which is 10 %% if nothing else is said; write ensureEvenDistributionOfPartitions: \"true\" in its trigger, or a smaller tolerance in its scaleUp", d.Group, d.Size(d.To, d.To)))
		}
	}
	return words
}
