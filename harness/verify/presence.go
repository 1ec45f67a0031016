package verify

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// observationRateMismatchNotes returns a note for each metric that had a value far more often in
// the simulation than on real Kafka, or the reverse. An example is a failover that occurs in every
// simulated run but in no measured run. Metrics that either result does not report at all are
// skipped.
func observationRateMismatchNotes(in *ScenarioInput) []string {
	var out []string
	for _, metric := range scenario.Metrics {
		column := comparedStatisticNames(metric.Kind)[0]
		measured, found := in.Measured.Metric(metric.Name)
		if !found || metric.VerificationRole == scenario.RoleNotCompared {
			continue
		}
		k := 0
		m := 0
		n := in.Measured.Replications
		for _, set := range in.Predicted {
			if p, found := set.Metric(metric.Name); found {
				k += len(result.DropNaN(p.PerRunValues(column)))
				m += set.Replications
			}
		}
		if m == 0 || n == 0 {
			continue
		}
		seen := len(result.DropNaN(measured.PerRunValues(column)))
		low, high := proportionPredictionInterval(k, m, n)
		if share := float64(seen) / float64(n); share < low || share > high {
			out = append(out, fmt.Sprintf("%s had a value in %d of %s and in %d of %s.",
				metric.Name, k, format.Count(m, "run"), seen, format.Count(n, "repetition")))
		}
	}
	return out
}
