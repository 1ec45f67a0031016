package result

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// SplitName splits a metric name into its base name and its labels: lag.records{group=g} becomes
// "lag.records" and "{group=g}". labels is empty if the name has none.
func SplitName(name string) (base, labels string) {
	if i := strings.IndexByte(name, '{'); i >= 0 {
		return name[:i], name[i:]
	}
	return name, ""
}

// Names of the metrics used in record accounting and durability estimates (docs/contract.md).
const (
	recordsGenerated = "records.generated"
	recordsAcked     = "records.acked"
	recordsDelivered = "records.delivered"
	recordsInFlight  = "records.in_flight_at_end"
	recordsLostAcked = "records.lost.acked"
	lossBoundAcked   = "loss.bound.acked"

	durabilityAcked    = "durability.acked"
	durabilityEndToEnd = "durability.end_to_end"
	lossProbability    = "loss.probability"
	ninesSuffix        = ".nines"
)

// LostNames returns the names of the metrics that count lost records, one for each kind of loss.
func LostNames() []string { return metricNamesWithPrefix("records.lost.") }

// LedgerNames returns the names of the record counts that every run reports, in display order:
// generated records, their outcomes, and then the counts that overlap with those outcomes.
func LedgerNames() []string {
	return slices.DeleteFunc(metricNamesWithPrefix("records."), func(name string) bool { return slices.Contains(ProcessingFailureNames(), name) })
}

// ProcessingFailureNames returns the names of the metrics that count records whose processing
// failed. They have values only in runs where processing can fail.
func ProcessingFailureNames() []string { return []string{"records.retried", "records.dead_lettered"} }

func metricNamesWithPrefix(prefix string) (names []string) {
	for _, m := range scenario.Metrics() {
		if strings.HasPrefix(m.Name, prefix) {
			names = append(names, m.Name)
		}
	}
	return names
}
