package result_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// TestFaultsAreDescribedAsSentences checks that fault descriptions use plain English rather than
// the keys of a scenario file.
func TestFaultsAreDescribedAsSentences(t *testing.T) {
	for words, want := range map[string]string{
		"broker pause: leader of events-0":                            "the leader of events-0 was paused",
		"consumer stop: members of ledger":                            "the members of ledger were stopped",
		"broker crash: random":                                        "a random broker was killed",
		"partition: broker 1 from broker 2, broker 3, controller 101": "broker 1 was cut off from broker 2, broker 3 and controller 101",
		"slow disk: each":                                             "the disk of all brokers was slow",
		"network delay: broker 1 from clients":                        "messages between broker 1 and clients were delayed",
		"network loss: producer app":                                  "packets of producer app were lost",
		"network delay: broker 1 (20 ms ± 5 ms)":                      "messages of broker 1 were delayed by 20 ms ± 5 ms",
		"network loss: broker 1 from clients (5 %)":                   "5 % of the packets between broker 1 and clients were lost",
		"slow cpu: each (3 times slower)":                             "the CPU of all brokers was 3 times slower",
		"slow downstream: member 1 of readers":                        "processing slowed down in member 1 of readers",
		"service slow: instance 3 of cassandra":                       "instance 3 of cassandra was slow",
		"service errors: cassandra":                                   "cassandra returned errors",
		"machine loss: broker 2":                                      "the machine of broker 2 went down",
		"machine loss: cluster east":                                  "all brokers in cluster east went down",
		"evacuation: cluster east to cluster west":                    "the load moved from cluster east to cluster west",
	} {
		about := result.About{Faults: []result.Fault{{Words: words}}}
		about.RestoreFaultKinds()
		if got := about.Faults[0].Describe(); got != want {
			t.Errorf("%s: %q, want %q", words, got, want)
		}
	}
}
