package result

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// SplitName splits a metric's name from its labels: lag.records{group=g} is
// "lag.records" and "{group=g}". Without labels the second part is empty.
func SplitName(name string) (base, labels string) {
	if i := strings.IndexByte(name, '{'); i >= 0 {
		return name[:i], name[i:]
	}
	return name, ""
}

// Names of metrics that the ledger's rules speak of (docs/contract.md).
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

// LostNames are the counts that are the ends of a record that is not delivered.
func LostNames() []string { return namesUnder("records.lost.") }

// LedgerNames are the counts of the ledger in the order in which a person reads
// them: what was offered, its ends, and the counts that overlap with these. Every run has them.
func LedgerNames() []string {
	return slices.DeleteFunc(namesUnder("records."), func(name string) bool { return slices.Contains(FailureNames(), name) })
}

// FailureNames are the counts of records whose processing fails. Only runs have them in which some may.
func FailureNames() []string { return []string{"records.retried", "records.dead_lettered"} }

func namesUnder(prefix string) (names []string) {
	for _, m := range scenario.Metrics() {
		if strings.HasPrefix(m.Name, prefix) {
			names = append(names, m.Name)
		}
	}
	return names
}
