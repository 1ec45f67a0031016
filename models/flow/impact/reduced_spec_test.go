package impact

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// franz-go requests metadata from all brokers in turn, so an extra broker would make it meet the lost
// machine too rarely.
func TestReducedClusterOfFranzGoIsNoLargerThanTheFullOne(t *testing.T) {
	for _, brokers := range []int{3, 4, 6} {
		sampler := NewSampler(mustParse(t, fmt.Sprintf(`
scenario: lost-machine
duration: 60 s
cluster: {brokers: %d, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 500 B}]
consumers: [{group: g, topics: [t], client: franz-go, members: 2, processing: 1 ms}]
`, brokers)), Options{Workers: 1})
		incident := crashIncident(0, 4, 20*time.Second)
		incident.Faults[0].Kind = scenario.MachineLoss
		key := sampler.recordRateBracketFor(&incident, sampler.timelineOf(&incident)).lowerRateKey
		spec := sampler.reducedSpec(&key)
		if got := len(spec.Clusters[0].Brokers); got != brokers {
			t.Errorf("the reduced cluster has %d brokers, want %d", got, brokers)
		}
		for _, replicas := range spec.Topics[0].Assignment {
			distinct := slices.Compact(slices.Sorted(slices.Values(replicas)))
			if len(distinct) != 3 || distinct[2] > brokers {
				t.Errorf("a partition has the replicas %v, want 3 different brokers out of %d", replicas, brokers)
			}
		}
	}
}
