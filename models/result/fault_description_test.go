package result_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

// TestFaultsAreDescribedAsSentences checks that fault descriptions use plain English rather than
// the keys of a scenario file.
func TestFaultsAreDescribedAsSentences(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, words := range []string{
		"broker pause: leader of events-0",
		"consumer stop: members of ledger",
		"broker crash: random",
		"partition: broker 1 from broker 2, broker 3, controller 101",
		"slow disk: each",
		"network delay: broker 1 from clients",
		"network loss: producer app",
		"network delay: broker 1 (20 ms ± 5 ms)",
		"network loss: broker 1 from clients (5 %)",
		"slow cpu: each (3 times slower)",
		"slow downstream: member 1 of readers",
		"service slow: instance 3 of cassandra",
		"service errors: cassandra",
		"machine loss: broker 2",
		"machine loss: cluster east",
		"evacuation: cluster east to cluster west",
	} {
		about := result.About{Faults: []result.Fault{{Words: words}}}
		about.UpgradeFaults()
		messages.Check(t, words, about.Faults[0].Describe())
	}
}
