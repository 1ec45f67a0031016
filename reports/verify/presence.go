package verify

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// presenceNotes returns a note for each metric that had a value far more often on one side than on
// the other, such as a failover predicted in every replication but measured in no repetition. It
// skips metrics that one side does not report at all.
func presenceNotes(in *Input) []string {
	var out []string
	for _, metric := range scenario.Metrics() {
		column := comparedColumns(metric.Kind)[0]
		measured, found := in.Measured.Metric(metric.Name)
		if !found || metric.Role == scenario.RoleExcluded {
			continue
		}
		k, m, n := 0, 0, in.Measured.Replications
		for _, set := range in.Predicted {
			if p, found := set.Metric(metric.Name); found {
				k += len(result.DropNaN(p.Column(column)))
				m += set.Replications
			}
		}
		if m == 0 || n == 0 {
			continue
		}
		seen := len(result.DropNaN(measured.Column(column)))
		low, high := proportionInterval(k, m, n)
		if share := float64(seen) / float64(n); share < low || share > high {
			out = append(out, fmt.Sprintf("%s had a value in %d of %s and in %d of %s.",
				metric.Name, k, result.Plural(m, "run"), seen, result.Plural(n, "repetition")))
		}
	}
	return out
}
