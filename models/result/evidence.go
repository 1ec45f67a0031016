package result

import "github.com/kafkasim/kafkasim/sim/lists"

// Evidence divides the faults, clients and features of a scenario by whether stored measurements of real
// Kafka cover them. It does not state how well the predictions matched.
type Evidence struct {
	Measured   []EvidenceEntry `json:"measured"`
	Unmeasured []EvidenceEntry `json:"unmeasured"`
}

// An EvidenceEntry is one thing that a scenario uses.
type EvidenceEntry struct {
	Kind  string `json:"kind"`  // the name of a fault kind, client library or feature
	Words string `json:"words"` // such as "packet loss above 30 %"
}

// ListUnmeasured returns the words of the unmeasured entries of all results, without duplicates.
func ListUnmeasured(sets ...*Set) (words []string) {
	for _, set := range sets {
		if set.Evidence == nil {
			continue
		}
		for _, entry := range set.Evidence.Unmeasured {
			words = lists.AppendNew(words, entry.Words)
		}
	}
	return words
}
