package result

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// CheckRecordConservation returns an error unless every record of the replication has exactly one
// outcome: generated = delivered + Σ lost.* + in_flight_at_end (docs/contract.md). All of these
// counts must be present and be integers, which float64 adds exactly below 2⁵³.
func CheckRecordConservation(r Replication) error {
	generated, err := r.lookupRecordCount(metricname.RecordsGenerated)
	if err != nil {
		return err
	}
	outcomes := append([]string{metricname.RecordsDelivered}, LostRecordMetricNames...)
	outcomes = append(outcomes, metricname.RecordsInFlightAtEnd)
	sum := 0.0
	parts := make([]string, 0, len(outcomes))
	for _, name := range outcomes {
		n, err := r.lookupRecordCount(name)
		if err != nil {
			return err
		}
		sum += n
		if n != 0 {
			parts = append(parts, fmt.Sprintf("%s %.0f", name, n))
		}
	}
	if sum != generated {
		return fmt.Errorf("replication %d does not conserve records: %.0f generated, %.0f accounted for (%s)",
			r.Index, generated, sum, strings.Join(parts, ", "))
	}
	return nil
}

// lookupRecordCount returns the value of a count metric, such as records.generated, in this run. It
// returns an error if the count is missing, unobserved or invalid.
func (r *Replication) lookupRecordCount(name string) (float64, error) {
	for i := range r.Observations {
		o := &r.Observations[i]
		if o.Name != name {
			continue
		}
		if !o.Observed {
			return 0, fmt.Errorf("replication %d did not observe %s, which every run has", r.Index, name)
		}
		if !isValidCount(o.Value) {
			return 0, fmt.Errorf("replication %d: %s is %v, not a whole number from 0 to 2^53", r.Index, name, o.Value)
		}
		return o.Value, nil
	}
	return 0, fmt.Errorf("replication %d has no %s", r.Index, name)
}

// isValidCount reports whether v is a non-negative integer that float64 represents exactly.
func isValidCount(v float64) bool { return v >= 0 && v <= 1<<53 && v == math.Trunc(v) }

// HasTooManyRequestsInFlight reports whether more than 1 % of all requests are still in flight, which is more
// than is normal at the end of a run.
func HasTooManyRequestsInFlight(inFlight, total float64) bool { return inFlight > total/100 }
